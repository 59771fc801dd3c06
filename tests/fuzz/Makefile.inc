##  Makefile.inc - fuzzers of all decoders, and of each role's `step`

EXTRA_DIST += %D%/corpus %D%/run

# The code that the fuzzers share.
EXTRA_LIBRARIES = libfuzz.a
libfuzz_a_SOURCES = \
	%D%/feed.c %D%/feed.h \
	%D%/rings.c %D%/rings.h \
	%D%/stage.c %D%/stage.h
# Each of these is a program.
EXTRA_libfuzz_a_SOURCES = \
	%D%/fuzz_antientropy.c \
	%D%/fuzz_codec.c \
	%D%/fuzz_compressor.c \
	%D%/fuzz_config.c \
	%D%/fuzz_coordinator.c \
	%D%/fuzz_credentials.c \
	%D%/fuzz_csv.c \
	%D%/fuzz_disk.c \
	%D%/fuzz_gossip.c \
	%D%/fuzz_handoff.c \
	%D%/fuzz_http.c \
	%D%/fuzz_json_text.c \
	%D%/fuzz_redis.c \
	%D%/fuzz_replica.c \
	%D%/fuzz_shell_line.c

fuzzers = $(EXTRA_libfuzz_a_SOURCES:.c=)
CLEANFILES += libfuzz.a $(fuzzers)
$(fuzzers): %: %.$(OBJEXT) libfuzz.a $(filter %.a,$(tools_libraries))
	$(AM_V_CCLD)$(LINK) -fsanitize=fuzzer $< libfuzz.a $(tools_libraries)

# A build without --enable-fuzzers makes one with it, in fuzz-build/.
FUZZ_SECONDS = 60
if FUZZERS
fuzz: $(fuzzers)
	@FUZZ_SECONDS='$(FUZZ_SECONDS)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/run $(fuzzers)
else
fuzz:
	@$(MKDIR_P) fuzz-build
	@cd fuzz-build && { test -f Makefile || '$(abs_srcdir)/configure' --quiet --enable-fuzzers \
	    --disable-shared CC='$(CLANG)' CFLAGS='-g1 -O1'; }
	@$(MAKE) $(AM_MAKEFLAGS) -C fuzz-build -j"$$(nproc)" fuzz FUZZ_SECONDS='$(FUZZ_SECONDS)'
endif
.PHONY: fuzz
