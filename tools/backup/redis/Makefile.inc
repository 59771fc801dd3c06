##  Makefile.inc - the move from and to Redis

libtools_a_SOURCES += \
	%D%/key_census.c %D%/key_census.h \
	%D%/live_import.c %D%/live_import.h \
	%D%/loss_watch.c %D%/loss_watch.h \
	%D%/move_table.c %D%/move_table.h \
	%D%/queue_names.c %D%/queue_names.h \
	%D%/redis_choice.c %D%/redis_choice.h \
	%D%/redis_export.c %D%/redis_export.h \
	%D%/redis_import.c %D%/redis_import.h \
	%D%/redis_info.c %D%/redis_info.h \
	%D%/redis_key.c %D%/redis_key.h \
	%D%/redis_link.c %D%/redis_link.h \
	%D%/redis_listener.c %D%/redis_listener.h \
	%D%/redis_loader.c %D%/redis_loader.h \
	%D%/redis_look.c %D%/redis_look.h \
	%D%/redis_mirror.c %D%/redis_mirror.h \
	%D%/redis_move.c %D%/redis_move.h \
	%D%/redis_source.c %D%/redis_source.h \
	%D%/redis_target.c %D%/redis_target.h \
	%D%/redis_verify.c %D%/redis_verify.h \
	%D%/stray_writes.c %D%/stray_writes.h
