##  Makefile.inc - fuzzers of all decoders, and of each role's `step`

EXTRA_DIST += %D%/corpus %D%/run \
	%D%/feed.c %D%/feed.h \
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
	%D%/fuzz_shell_line.c \
	%D%/rings.c %D%/rings.h \
	%D%/stage.c %D%/stage.h
# Sources that a fuzzer links besides messages/ and core/.
fuzz_library = \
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
	%D%/feed.c \
	%D%/rings.c \
	%D%/stage.c

# Needs clang, however this build folder was configured. Its objects go to fuzz-build/.
FUZZ_SECONDS = 60
fuzz:
	@cd $(srcdir) && CLANG='$(CLANG)' FUZZ_SECONDS='$(FUZZ_SECONDS)' FUZZ_BUILD='$(abs_builddir)/fuzz-build' \
	    FUZZ_FLAGS='$(AM_CPPFLAGS) -DPACKAGE_VERSION="\"$(PACKAGE_VERSION)\""' \
	    FUZZ_LIBS='$(MSGPACK_LIBS) $(XXHASH_LIBS) $(JANSSON_LIBS) $(SODIUM_LIBS) $(CSV_LIBS)' \
	    $(SHELL_FOR_TESTS) %D%/run $(filter %.c,$(libmessages_a_SOURCES) $(libcore_a_SOURCES) $(fuzz_library))
.PHONY: fuzz
