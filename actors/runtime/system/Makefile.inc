##  Makefile.inc - clocks, threads, the log, and whoever watches the process

libactors_a_SOURCES += \
	%D%/host.c %D%/host.h \
	%D%/log.c %D%/log.h \
	%D%/scheduling.c %D%/scheduling.h \
	%D%/shard_link.c %D%/shard_link.h \
	%D%/systemd.c %D%/systemd.h \
	%D%/thread.c %D%/thread.h \
	%D%/tsan.h
