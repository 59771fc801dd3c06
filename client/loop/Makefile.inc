##  Makefile.inc - how threads and event loops share a client

libclient_a_SOURCES += \
	%D%/beacon.c %D%/beacon.h \
	%D%/connection_sets.c %D%/connection_sets.h \
	%D%/engine.c %D%/engine.h \
	%D%/key_order.c %D%/key_order.h \
	%D%/loop.c %D%/loop.h \
	%D%/reply_sizes.c %D%/reply_sizes.h
