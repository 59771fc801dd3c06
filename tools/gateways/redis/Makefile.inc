##  Makefile.inc - `cartwheel redis`

libtools_a_SOURCES += \
	%D%/cmd_redis.c \
	%D%/connection.c %D%/connection.h \
	%D%/doubtful_read.c %D%/doubtful_read.h \
	%D%/flight.c %D%/flight.h \
	%D%/group_peer.c %D%/group_peer.h \
	%D%/group_search.c %D%/group_search.h \
	%D%/intake.c %D%/intake.h \
	%D%/job.c %D%/job.h \
	%D%/key_count.c %D%/key_count.h \
	%D%/lanes.c %D%/lanes.h \
	%D%/last_write.c %D%/last_write.h \
	%D%/merge_log.c %D%/merge_log.h \
	%D%/on_connection.c \
	%D%/on_keyspace.c \
	%D%/on_scripts.c \
	%D%/on_several.c \
	%D%/ordering.c %D%/ordering.h \
	%D%/pace.c %D%/pace.h \
	%D%/redis_report.c %D%/redis_report.h \
	%D%/redis_server.c %D%/redis_server.h \
	%D%/refusal.c %D%/refusal.h \
	%D%/refusal_log.c %D%/refusal_log.h \
	%D%/rename_plan.c %D%/rename_plan.h \
	%D%/renaming.c %D%/renaming.h \
	%D%/resp_parser.c %D%/resp_parser.h \
	%D%/round_table.c %D%/round_table.h \
	%D%/round_turn.c %D%/round_turn.h \
	%D%/rounds.c %D%/rounds.h \
	%D%/scan_page.c %D%/scan_page.h \
	%D%/sentinel.c %D%/sentinel.h \
	%D%/sentinel_group.c %D%/sentinel_group.h \
	%D%/shared_scripts.c %D%/shared_scripts.h \
	%D%/shortcut.c %D%/shortcut.h \
	%D%/slow_log.c %D%/slow_log.h \
	%D%/subscriptions.c %D%/subscriptions.h \
	%D%/survey.c %D%/survey.h \
	%D%/watched_key.c %D%/watched_key.h
tools_libraries += $(CJSON_LIBS) $(BITOP_LIBS) $(LUA_LIBS)
EXTRA_DIST += %D%/README.md

include %D%/commands/Makefile.inc
include %D%/lua/Makefile.inc
