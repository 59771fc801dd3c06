##  Makefile.inc - --sentinel and --sentinel-group

libtools_a_SOURCES += \
	%D%/group_choice.c %D%/group_choice.h \
	%D%/group_list.c %D%/group_list.h \
	%D%/group_peer.c %D%/group_peer.h \
	%D%/sentinel.c %D%/sentinel.h \
	%D%/sentinel_group.c %D%/sentinel_group.h \
	%D%/subscriptions.c %D%/subscriptions.h
