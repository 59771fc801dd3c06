##  Makefile.inc - the commands that show a cluster

libtools_a_SOURCES += \
	%D%/catch_up.c %D%/catch_up.h \
	%D%/cmd_hotkeys.c \
	%D%/cmd_monitor.c \
	%D%/cmd_ping.c \
	%D%/cmd_prefixes.c \
	%D%/cmd_ring.c \
	%D%/cmd_slow.c \
	%D%/cmd_status.c \
	%D%/cmd_timeline.c \
	%D%/cmd_top.c \
	%D%/compression_note.c %D%/compression_note.h \
	%D%/event_digest.c %D%/event_digest.h \
	%D%/event_sentence.c %D%/event_sentence.h \
	%D%/event_text.c %D%/event_text.h \
	%D%/follower_note.c %D%/follower_note.h \
	%D%/gateway_note.c %D%/gateway_note.h \
	%D%/health.c %D%/health.h \
	%D%/key_ranking.c %D%/key_ranking.h \
	%D%/machine_note.c %D%/machine_note.h \
	%D%/outlook.c %D%/outlook.h \
	%D%/prefix_sample.c %D%/prefix_sample.h \
	%D%/replacement.c %D%/replacement.h \
	%D%/restart_note.c %D%/restart_note.h \
	%D%/screen.c %D%/screen.h \
	%D%/settings_note.c %D%/settings_note.h \
	%D%/shard_note.c %D%/shard_note.h \
	%D%/shortage.h \
	%D%/slow_list.c %D%/slow_list.h \
	%D%/stream.c %D%/stream.h \
	%D%/stream_set.c %D%/stream_set.h \
	%D%/warnings.c %D%/warnings.h
