##  Makefile.inc - the manual

EXTRA_DIST += \
	%D%/README.md \
	%D%/algorithms.md \
	%D%/backups.md \
	%D%/benchmarks.md \
	%D%/c.md \
	%D%/churn.svg \
	%D%/comparison.md \
	%D%/conditional-writes.md \
	%D%/consistency.md \
	%D%/continuous-backup.md \
	%D%/deployment.md \
	%D%/disk-format.md \
	%D%/disk-space.md \
	%D%/getting-started.md \
	%D%/glossary.md \
	%D%/go-java.md \
	%D%/http.md \
	%D%/import-export.md \
	%D%/log-messages.md \
	%D%/members.md \
	%D%/metrics.md \
	%D%/node.md \
	%D%/operations.md \
	%D%/page.png \
	%D%/protocol.md \
	%D%/python.md \
	%D%/recovery.md \
	%D%/regions.md \
	%D%/redis-move.md \
	%D%/redis.md \
	%D%/security.md \
	%D%/shop.svg \
	%D%/simulation.md
dist_man_MANS = \
	%D%/man/cartwheel-cluster.1 \
	%D%/man/cartwheel.1 \
	%D%/man/cartwheel.cfg.5 \
	%D%/man/cartwheeld.8 \
	%D%/man/libcartwheel.3

# What a user without the sources reads, and starts from.
guides = ../NEWS ../SECURITY backups c conditional-writes consistency continuous-backup deployment disk-space getting-started \
	go-java http import-export log-messages members metrics node operations protocol python recovery redis redis-move regions security
EXTRA_DIST += %D%/installed.sed
install-guides:
	$(MKDIR_P) '$(DESTDIR)$(docdir)/examples/three' '$(DESTDIR)$(docdir)/examples/five' '$(DESTDIR)$(docdir)/examples/prometheus'
	for guide in $(guides); do \
	    $(SED) -E -f '$(srcdir)/%D%/installed.sed' "$(srcdir)/%D%/$$guide.md" | $(SED) 's|{docdir}|$(docdir)|g' \
	        >"$(DESTDIR)$(docdir)/$${guide#../}.md" || exit 1; \
	done
	$(INSTALL_DATA) '$(srcdir)/config/node.cfg' '$(srcdir)/config/hide-secret.conf' '$(DESTDIR)$(docdir)/examples/'
	$(INSTALL_DATA) '$(srcdir)'/config/three/*.cfg '$(DESTDIR)$(docdir)/examples/three/'
	$(INSTALL_DATA) '$(srcdir)'/config/five/*.cfg '$(DESTDIR)$(docdir)/examples/five/'
	$(INSTALL_DATA) '$(srcdir)'/config/prometheus/*.json '$(srcdir)'/config/prometheus/*.yml '$(DESTDIR)$(docdir)/examples/prometheus/'
uninstall-guides:
	rm -rf '$(DESTDIR)$(docdir)'
.PHONY: install-guides uninstall-guides
