##  Makefile.inc - the tests of tools/gateways/redis/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/batcher_rig.c %D%/batcher_rig.h \
	%D%/redis_rig.c %D%/redis_rig.h \
	%D%/test_batcher.c \
	%D%/test_concurrency_limit.c \
	%D%/test_connection.c \
	%D%/test_doubtful_read.c \
	%D%/test_fast_path.c \
	%D%/test_group_choice.c \
	%D%/test_group_list.c \
	%D%/test_key_copy.c \
	%D%/test_key_turn.c \
	%D%/test_lanes.c \
	%D%/test_lazy_renewal.c \
	%D%/test_on_expiry.c \
	%D%/test_on_hashes_and_sets.c \
	%D%/test_on_ranks.c \
	%D%/test_on_scores.c \
	%D%/test_on_several.c \
	%D%/test_on_strings.c \
	%D%/test_pattern.c \
	%D%/test_readers_first.c \
	%D%/test_refusal.c \
	%D%/test_rename_plan.c \
	%D%/test_renaming.c \
	%D%/test_resp_parser.c \
	%D%/test_sandbox.c \
	%D%/test_script.c \
	%D%/test_script_cache.c \
	%D%/test_session_guard.c \
	%D%/test_slow_log.c \
	%D%/test_store_error.c \
	%D%/test_verb.c
%C%_unit_LDADD = $(tools_test_libraries)
%C%_unit_LDFLAGS = -Wl,--wrap=multiplexer_start -Wl,--wrap=multiplexer_move \
	-Wl,--wrap=multiplexer_is_silent \
	-Wl,--wrap=clock_now_ms -Wl,--wrap=clock_now_us -Wl,--wrap=login_table_try
