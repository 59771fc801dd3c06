##  Makefile.inc - fuzzers of all decoders, and of each role's `step`

EXTRA_DIST += %D%/corpus %D%/run

# What a fuzzer links besides messages/ and core/.
EXTRA_LIBRARIES = libfuzz.a
libfuzz_a_SOURCES = \
	actors/runtime/config.c \
	actors/runtime/config_errors.c \
	actors/runtime/config_table.c \
	actors/runtime/config_value.c \
	actors/runtime/zpl.c \
	store/hot_records.c \
	store/identity_row.c \
	store/map.c \
	store/memory_store.c \
	store/record.c \
	store/store.c \
	tools/cli/shell_line.c \
	tools/common/base64.c \
	tools/common/json_text.c \
	tools/common/print.c \
	tools/common/utf8.c \
	tools/export/csv_reader.c \
	tools/export/entry.c \
	tools/export/json_reader.c \
	tools/export/line_reader.c \
	tools/export/timestamp.c \
	tools/http/input.c \
	tools/http/tag.c \
	tools/redis/key_copy.c \
	tools/redis/layout.c \
	tools/redis/on_expiry.c \
	tools/redis/on_fields.c \
	tools/redis/on_strings.c \
	tools/redis/pattern.c \
	tools/redis/resp.c \
	tools/redis/resp_parser.c \
	tools/redis/verb.c \
	%D%/feed.c %D%/feed.h \
	%D%/rings.c %D%/rings.h \
	%D%/stage.c %D%/stage.h
# Each of these is a program.
EXTRA_libfuzz_a_SOURCES = \
	%D%/fuzz_antientropy.c \
	%D%/fuzz_codec.c \
	%D%/fuzz_config.c \
	%D%/fuzz_coordinator.c \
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
# libcore.a and libfuzz.a call each other, so the second is named twice.
$(fuzzers): %: %.$(OBJEXT) libfuzz.a libcore.a libmessages.a
	$(AM_V_CCLD)$(LINK) -fsanitize=fuzzer $^ libfuzz.a libmessages.a $(MSGPACK_LIBS) $(XXHASH_LIBS) \
	    $(JANSSON_LIBS) $(SODIUM_LIBS) $(CSV_LIBS) -lm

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
