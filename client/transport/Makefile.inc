##  Makefile.inc - one connection to one node

libclient_a_SOURCES += \
	%D%/channel.c %D%/channel.h \
	%D%/curve.c %D%/curve.h \
	%D%/link.c %D%/link.h \
	%D%/node_health.c %D%/node_health.h \
	%D%/outlier.c %D%/outlier.h \
	%D%/zmtp.c %D%/zmtp.h
