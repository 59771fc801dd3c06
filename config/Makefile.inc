##  Makefile.inc - configurations to begin with, and the service

EXTRA_DIST += \
	%D%/README.md \
	%D%/cartwheel-backup.service.in \
	%D%/cartwheel-http.service.in \
	%D%/cartwheel-http.socket \
	%D%/cartwheel-redis.service.in \
	%D%/cartwheel-redis.socket \
	%D%/cartwheel-web.service.in \
	%D%/cartwheel.service.in \
	%D%/cartwheel.sysusers \
	%D%/cartwheel.tmpfiles \
	%D%/containers/Containerfile \
	%D%/containers/README.md \
	%D%/containers/chart \
	%D%/containers/compose.yaml \
	%D%/containers/kubernetes-open.yaml \
	%D%/containers/kubernetes.yaml \
	%D%/containers/render \
	%D%/containers/ship-backup.yaml \
	%D%/containers/thin-backup \
	%D%/five/README.md \
	%D%/five/node1.cfg \
	%D%/five/node2.cfg \
	%D%/five/node3.cfg \
	%D%/five/node4.cfg \
	%D%/five/node5.cfg \
	%D%/hide-secret.conf \
	%D%/node.cfg \
	%D%/prometheus/README.md \
	%D%/prometheus/dashboard.json \
	%D%/prometheus/prometheus.yml \
	%D%/prometheus/rules.yml \
	%D%/three/README.md \
	%D%/three/node1.cfg \
	%D%/three/node2.cfg \
	%D%/three/node3.cfg

# The service: a unit for each node, and the user that it runs as. systemd looks into these folders
# of /usr and of /usr/local.
unitdir = $(prefix)/lib/systemd/system
sysusersdir = $(prefix)/lib/sysusers.d
tmpfilesdir = $(prefix)/lib/tmpfiles.d
make_unit = $(SED) -e 's|[@]bindir[@]|$(bindir)|g' -e 's|[@]sysconfdir[@]|$(sysconfdir)|g' \
	-e 's|[@]SERVICE_TYPE[@]|$(SERVICE_TYPE)|' -e 's|[@]SERVICE_WATCHDOG[@]|$(SERVICE_WATCHDOG)|'
install-service:
	$(MKDIR_P) '$(DESTDIR)$(unitdir)' '$(DESTDIR)$(sysusersdir)' '$(DESTDIR)$(tmpfilesdir)'
	$(make_unit) -e '/^[@]NAMED/d' -e 's/^[@]PLAIN[@]//' '$(srcdir)/%D%/cartwheel.service.in' >'$(DESTDIR)$(unitdir)/cartwheel.service'
	$(make_unit) -e '/^[@]PLAIN/d' -e 's/^[@]NAMED[@]//' '$(srcdir)/%D%/cartwheel.service.in' >'$(DESTDIR)$(unitdir)/cartwheel@.service'
	$(make_unit) '$(srcdir)/%D%/cartwheel-redis.service.in' >'$(DESTDIR)$(unitdir)/cartwheel-redis@.service'
	$(make_unit) '$(srcdir)/%D%/cartwheel-http.service.in' >'$(DESTDIR)$(unitdir)/cartwheel-http@.service'
	$(INSTALL_DATA) '$(srcdir)/%D%/cartwheel-redis.socket' '$(DESTDIR)$(unitdir)/cartwheel-redis@.socket'
	$(INSTALL_DATA) '$(srcdir)/%D%/cartwheel-http.socket' '$(DESTDIR)$(unitdir)/cartwheel-http@.socket'
	$(make_unit) '$(srcdir)/%D%/cartwheel-backup.service.in' >'$(DESTDIR)$(unitdir)/cartwheel-backup@.service'
	$(make_unit) '$(srcdir)/%D%/cartwheel-web.service.in' >'$(DESTDIR)$(unitdir)/cartwheel-web@.service'
	$(INSTALL_DATA) '$(srcdir)/%D%/cartwheel.sysusers' '$(DESTDIR)$(sysusersdir)/cartwheel.conf'
	$(INSTALL_DATA) '$(srcdir)/%D%/cartwheel.tmpfiles' '$(DESTDIR)$(tmpfilesdir)/cartwheel.conf'
uninstall-service:
	rm -f '$(DESTDIR)$(unitdir)/cartwheel.service' '$(DESTDIR)$(unitdir)/cartwheel@.service' '$(DESTDIR)$(unitdir)/cartwheel-redis@.service' \
	    '$(DESTDIR)$(unitdir)/cartwheel-backup@.service' '$(DESTDIR)$(unitdir)/cartwheel-web@.service' \
	    '$(DESTDIR)$(unitdir)/cartwheel-http@.service' '$(DESTDIR)$(unitdir)/cartwheel-http@.socket' '$(DESTDIR)$(unitdir)/cartwheel-redis@.socket' \
	    '$(DESTDIR)$(sysusersdir)/cartwheel.conf' '$(DESTDIR)$(tmpfilesdir)/cartwheel.conf'
.PHONY: install-service uninstall-service
