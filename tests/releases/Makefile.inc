##  Makefile.inc - real builds of released versions

EXTRA_DIST += \
	%D%/build \
	%D%/commits
CLEANFILES += last-release/* release-*/*

# cartwheeld and cartwheel, in a folder of the target's name: `make last-release release-0.4.0`.
build_release = CC='$(CC)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/build
last-release:
	@$(build_release) last $@
release-%: always
	@$(build_release) $* $@
.PHONY: always last-release
