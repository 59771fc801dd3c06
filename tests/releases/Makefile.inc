##  Makefile.inc - real builds of released versions

EXTRA_DIST += \
	%D%/build \
	%D%/commits
CLEANFILES += last-release/* release-*/* optimized-*/*

# cartwheeld and cartwheel, in a folder of the target's name: `make last-release release-0.3.0`.
build_release = CC='$(CC)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/build
last-release:
	@$(build_release) last $@
release-%: always
	@$(build_release) $* $@
# The same with this build's flags, for the BENCH_BEFORE of benchmarks: `make optimized-last`.
build_flags = CC='$(CC)' CFLAGS='$(strip $(CFLAGS) $(INSTRUMENT))' $(lto_option)
optimized-%: always
	@$(build_release) $* $@ $(build_flags)
.PHONY: always last-release
