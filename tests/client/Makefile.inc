##  Makefile.inc - the unit tests of client/, and programs on each client

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/cases.c %D%/cases.h \
	%D%/quiet_clock.c %D%/quiet_clock.h \
	%D%/server.c %D%/server.h \
	%D%/test_affinity.c \
	%D%/test_client.c \
	%D%/test_connection_sets.c \
	%D%/test_direct_routing.c \
	%D%/test_directory.c \
	%D%/test_downgrade.c \
	%D%/test_failover.c \
	%D%/test_health_check.c \
	%D%/test_key_order.c \
	%D%/test_link.c \
	%D%/test_many.c \
	%D%/test_node_health.c \
	%D%/test_node_list.c \
	%D%/test_node_order.c \
	%D%/test_outlier.c \
	%D%/test_prior_read.c \
	%D%/test_process.c \
	%D%/test_refusal_reason.c \
	%D%/test_reply_sizes.c \
	%D%/test_result.c \
	%D%/test_retry.c \
	%D%/test_routing_table.c \
	%D%/test_short.c \
	%D%/test_spread.c \
	%D%/test_try_limits.c \
	%D%/test_update.c \
	%D%/test_usual_node.c \
	%D%/test_window.c \
	%D%/test_zmtp.c
%C%_unit_LDFLAGS = -Wl,--wrap=getpeername
EXTRA_DIST += \
	%D%/caller.mjs \
	%D%/caller.py \
	%D%/cases.json \
	%D%/node/scripted.mjs \
	%D%/node_client.mjs \
	%D%/node_life.mjs \
	%D%/python/scripted.py \
	%D%/races.mjs \
	%D%/shop.mjs \
	%D%/shop.py \
	%D%/stage.h \
	%D%/web_shop.py

test_programs += %D%/caller %D%/races %D%/scenes %D%/sharing %D%/shop %D%/started_calls %D%/storm
%C%_caller_LDADD = $(client_libraries)
%C%_races_LDADD = $(client_libraries)
%C%_scenes_LDADD = $(client_libraries)
%C%_sharing_LDADD = $(client_libraries)
%C%_shop_LDADD = $(client_libraries) -lm
%C%_started_calls_LDADD = $(client_libraries)
%C%_storm_LDADD = $(client_libraries)

include %D%/dispatcher/Makefile.inc
