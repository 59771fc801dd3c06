##  Makefile.inc - the log, its durable end, and checkpoints

libstore_a_SOURCES += \
	%D%/checkpoint.c %D%/checkpoint.h \
	%D%/control_file.c %D%/control_file.h \
	%D%/direct_log.c %D%/direct_log.h \
	%D%/log_ahead.c %D%/log_ahead.h \
	%D%/log_files.c %D%/log_files.h \
	%D%/log_record.h \
	%D%/log_walk.c %D%/log_walk.h \
	%D%/watermark.c %D%/watermark.h
