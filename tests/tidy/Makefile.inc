##  Makefile.inc - the house's rules

EXTRA_DIST += \
	%D%/choose.py \
	%D%/circles.py \
	%D%/links.py \
	%D%/proofs.py \
	%D%/run \
	%D%/tables.py

# clang-tidy, and the house's own rules.
tidy:
	@cd $(srcdir) && CLANG_TIDY='$(CLANG_TIDY)' CLANG_FORMAT='$(CLANG_FORMAT)' \
	    TIDY_FLAGS='-std=c23 -I. $(AM_CPPFLAGS) -DPACKAGE_VERSION="\"$(PACKAGE_VERSION)\""' \
	    $(SHELL_FOR_TESTS) %D%/run
.PHONY: tidy
