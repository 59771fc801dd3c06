##  Makefile.inc - the packages on a bare system

EXTRA_DIST += %D%/run %D%/steps

check-install: all
	PYTHON3='$(PYTHON3)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/run .
.PHONY: check-install
