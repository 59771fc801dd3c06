##  Makefile.inc - the packages on a bare system

EXTRA_DIST += %D%/run %D%/steps

# RELEASE=13 or RELEASE=trixie chooses another Debian than this machine's.
check-install: all
	PYTHON3='$(PYTHON3)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/run . '$(RELEASE)'
.PHONY: check-install
