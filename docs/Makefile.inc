##  Makefile.inc - the manual

EXTRA_DIST += \
	%D%/README.md \
	%D%/benchmarks.md \
	%D%/comparison.md \
	%D%/develop \
	%D%/getting-started.md \
	%D%/install.md \
	%D%/internals \
	%D%/operate \
	%D%/page.png \
	%D%/redis \
	%D%/reference \
	%D%/site/build.py \
	%D%/site/c_source.py \
	%D%/site/client_pages.py \
	%D%/site/commands_page.py \
	%D%/site/limits_page.py \
	%D%/site/man_pages.py \
	%D%/site/metrics_page.py \
	%D%/site/mkdocs.yml \
	%D%/site/roff.py \
	%D%/site/settings_pages.py \
	%D%/site/status_page.py \
	%D%/site/templates \
	%D%/site/theme \
	%D%/tail.svg
dist_man_MANS = \
	%D%/man/cartwheel-cluster.1 \
	%D%/man/cartwheel.1 \
	%D%/man/cartwheel.cfg.5 \
	%D%/man/cartwheeld.8 \
	%D%/man/libcartwheel.3

# The manual as a site, in site/.
docs:
	rm -rf site
	$(PYTHON3) -B $(srcdir)/%D%/site/build.py site
	@echo 'The manual is at file://$(abs_builddir)/site/index.html'
.PHONY: docs

# What a user without the sources reads, and starts from. The guides are installed in one folder, because messages name
# them without a path.
guides = ../NEWS.md ../SECURITY.md getting-started.md redis/*.md develop/*.md operate/*.md reference/*.md \
	internals/backup-formats.md internals/gateway-protocol.md
EXTRA_DIST += %D%/installed.sed
install-guides:
	$(MKDIR_P) '$(DESTDIR)$(docdir)/examples/three' '$(DESTDIR)$(docdir)/examples/five' '$(DESTDIR)$(docdir)/examples/prometheus'
	for guide in $$(cd '$(srcdir)/%D%' && echo $(guides)); do \
	    $(SED) -E -f '$(srcdir)/%D%/installed.sed' "$(srcdir)/%D%/$$guide" | $(SED) 's|{docdir}|$(docdir)|g' \
	        >"$(DESTDIR)$(docdir)/$${guide##*/}" || exit 1; \
	done
	$(INSTALL_DATA) '$(srcdir)/config/node.cfg' '$(srcdir)/config/hide-secret.conf' '$(DESTDIR)$(docdir)/examples/'
	$(INSTALL_DATA) '$(srcdir)'/config/three/*.cfg '$(DESTDIR)$(docdir)/examples/three/'
	$(INSTALL_DATA) '$(srcdir)'/config/five/*.cfg '$(DESTDIR)$(docdir)/examples/five/'
	$(INSTALL_DATA) '$(srcdir)'/config/prometheus/*.json '$(srcdir)'/config/prometheus/*.yml '$(DESTDIR)$(docdir)/examples/prometheus/'
uninstall-guides:
	rm -rf '$(DESTDIR)$(docdir)'
.PHONY: install-guides uninstall-guides
