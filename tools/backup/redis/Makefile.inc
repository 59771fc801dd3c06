##  Makefile.inc - the move from and to Redis

libtools_a_SOURCES += \
	%D%/live_import.c %D%/live_import.h \
	%D%/move_table.c %D%/move_table.h \
	%D%/redis_export.c %D%/redis_export.h \
	%D%/redis_import.c %D%/redis_import.h \
	%D%/redis_key.c %D%/redis_key.h \
	%D%/redis_link.c %D%/redis_link.h \
	%D%/redis_listener.c %D%/redis_listener.h \
	%D%/redis_loader.c %D%/redis_loader.h \
	%D%/redis_move.c %D%/redis_move.h \
	%D%/redis_source.c %D%/redis_source.h \
	%D%/redis_target.c %D%/redis_target.h \
	%D%/redis_verify.c %D%/redis_verify.h
