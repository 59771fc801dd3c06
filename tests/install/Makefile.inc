##  Makefile.inc - the packages on a bare system, and the image

EXTRA_DIST += %D%/common %D%/image %D%/run %D%/steps

# RELEASE=13 or RELEASE=trixie chooses another Debian than this machine's.
suite.install = PYTHON3='$(PYTHON3)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/run . '$(RELEASE)'

# The same with the files that `make release` has left, and with no others.
suite.release = $(SHELL_FOR_TESTS) $(srcdir)/%D%/run --release release
suite.release.needs =

# ENGINE=podman or ENGINE=docker tries only that one.
suite.image = ENGINE='$(ENGINE)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/image
suite.image.needs =
