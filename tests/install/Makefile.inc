##  Makefile.inc - the packages on a bare system

EXTRA_DIST += %D%/common %D%/run %D%/steps

# RELEASE=13 or RELEASE=trixie chooses another Debian than this machine's.
suite.install = PYTHON3='$(PYTHON3)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/run . '$(RELEASE)'

# The same with the files that `make release` has left, and with no others.
suite.release = $(SHELL_FOR_TESTS) $(srcdir)/%D%/run --release release
suite.release.needs =
