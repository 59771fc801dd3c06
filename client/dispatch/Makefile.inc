##  Makefile.inc - jobs, their tries, and how many are in flight

libclient_a_SOURCES += \
	%D%/dispatch.c %D%/dispatch.h \
	%D%/dispatcher.c %D%/dispatcher.h %D%/dispatcher_state.h \
	%D%/downgrade.c %D%/downgrade.h \
	%D%/hot_key.c %D%/hot_key.h \
	%D%/job_flow.c \
	%D%/prior_read.c %D%/prior_read.h \
	%D%/receiver.c \
	%D%/replace.c %D%/replace.h \
	%D%/retry.c %D%/retry.h \
	%D%/sender.c \
	%D%/try_queue.c %D%/try_queue.h \
	%D%/upkeep.c \
	%D%/window.c %D%/window.h
