##  Makefile.inc - follows the cluster's changes

libtools_a_SOURCES += \
	%D%/follower.c %D%/follower.h \
	%D%/member_poll.c %D%/member_poll.h \
	%D%/tracker.c %D%/tracker.h \
	%D%/watcher.c %D%/watcher.h
