##  Makefile.inc - the simulator's stories and scenes

check_LIBRARIES += libstories.a
libstories_a_SOURCES = \
	%D%/any_order.c %D%/any_order.h \
	%D%/available.c %D%/available.h \
	%D%/ballot_scenes.c %D%/ballot_scenes.h \
	%D%/busy_key.c %D%/busy_key.h \
	%D%/count_scenes.c %D%/count_scenes.h \
	%D%/deadline_scenes.c %D%/deadline_scenes.h \
	%D%/directed_scenarios.c %D%/directed_scenarios.h \
	%D%/expiry_scenes.c %D%/expiry_scenes.h \
	%D%/folder_scenes.c %D%/folder_scenes.h \
	%D%/last_owner.c %D%/last_owner.h \
	%D%/lazy_sessions.c %D%/lazy_sessions.h \
	%D%/listing_scene.c %D%/listing_scene.h \
	%D%/logout_scene.c %D%/logout_scene.h \
	%D%/machine_story.c %D%/machine_story.h \
	%D%/one_by_one.c %D%/one_by_one.h \
	%D%/plain_key.c %D%/plain_key.h \
	%D%/purge_backlog.c %D%/purge_backlog.h \
	%D%/purge_scenes.c %D%/purge_scenes.h \
	%D%/read_scenes.c %D%/read_scenes.h \
	%D%/redis_claims.c %D%/redis_claims.h \
	%D%/resize_scenarios.c %D%/resize_scenarios.h \
	%D%/return_scenes.c %D%/return_scenes.h \
	%D%/shard_draw.c %D%/shard_draw.h \
	%D%/short_scenes.c %D%/short_scenes.h \
	%D%/slow_scene.c %D%/slow_scene.h \
	%D%/stories.c %D%/stories.h \
	%D%/tidy_scenes.c %D%/tidy_scenes.h \
	%D%/twin_scenes.c %D%/twin_scenes.h \
	%D%/two_clusters.c %D%/two_clusters.h \
	%D%/unseen_scenes.c %D%/unseen_scenes.h \
	%D%/vote_scenes.c %D%/vote_scenes.h \
	%D%/waiting_sessions.c %D%/waiting_sessions.h
EXTRA_DIST += %D%/README.md
