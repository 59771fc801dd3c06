##  Makefile.inc - the site of `make docs`, and the drills of the manual

EXTRA_DIST += %D%/check_site.js %D%/check_site.py %D%/quorums-drill.md %D%/redis-move-drill.md

# Checks each link of the site, and searches it in a browser. Its pictures go to web-pictures/.
suite.site = $(MKDIR_P) web-pictures && CHROMIUM="$$(command -v chromium)" \
	NODE_PATH='$(abs_builddir)/web-browser/node_modules' PICTURES='$(abs_builddir)/web-pictures' \
	$(watch) $(PYTHON3) $(srcdir)/%D%/check_site.py
suite.site.needs = docs web-browser/node_modules/playwright-core
