##  Makefile.inc - the tests of tools/gateways/web/, also in a browser

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_member_changes.c \
	%D%/test_metrics.c \
	%D%/test_rebalance.c \
	%D%/test_status_report.c \
	%D%/test_time_series.c
%C%_unit_LDADD = $(tools_test_libraries)

EXTRA_DIST += \
	%D%/alerts.yml \
	%D%/browser.py \
	%D%/check_access.py \
	%D%/check_alerts.py \
	%D%/check_editing.py \
	%D%/check_failures.py \
	%D%/check_members.py \
	%D%/check_page.py \
	%D%/look.js \
	%D%/pretended.py

# Prometheus and promtool, for test_web.py. They are unpacked from Debian's package, because
# installing it would start a service. Since Debian 13, promtool has a package of its own.
# test_systemd.py installs the package on a machine that it has made.
web-browser/usr/bin/prometheus:
	$(MKDIR_P) web-browser
	rm -f web-browser/prom*.deb
	cd web-browser && apt-get -qq download prometheus $$(apt-cache pkgnames promtool) && \
	    for package in prom*.deb; do dpkg-deb --fsys-tarfile $$package | tar xm ./usr/bin || exit; done

with_prometheus = PATH="$$PATH:$(abs_builddir)/web-browser/usr/bin" $(watch) $(PYTHON3)

# No alert fires on an ordinary day.
suite.alerts = $(with_prometheus) $(srcdir)/%D%/check_alerts.py
suite.alerts.needs = all web-browser/usr/bin/prometheus

web-browser/node_modules/playwright-core:
	@command -v chromium >/dev/null && command -v npm >/dev/null || \
	    { echo 'this test needs a browser: bash tools/install web' >&2; exit 1; }
	npm install --silent --no-audit --no-fund --prefix web-browser playwright-core@1

# The same, and a browser looks at `cartwheel web`.
suite.web = $(suite.alerts) && $(with_prometheus) $(srcdir)/%D%/test_web.py && $(MKDIR_P) web-pictures && \
	for check in page editing access failures members; do \
	    CHROMIUM="$$(command -v chromium)" NODE_PATH='$(abs_builddir)/web-browser/node_modules' PICTURES='$(abs_builddir)/web-pictures' \
	        $(watch) $(PYTHON3) $(srcdir)/%D%/check_$$check.py || exit; \
	done && \
	echo 'pictures are in $(abs_builddir)/web-pictures'
suite.web.needs = $(suite.alerts.needs) web-browser/node_modules/playwright-core
