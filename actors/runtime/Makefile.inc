##  Makefile.inc - a node, the threads of its actors, and the roles without a protocol

libactors_a_SOURCES = \
	%D%/actor.c %D%/actor.h \
	%D%/event_log.c %D%/event_log.h \
	%D%/helpers.h \
	%D%/monitor.c \
	%D%/node.c %D%/node.h \
	%D%/security.c %D%/security.h \
	%D%/shard_advice.c %D%/shard_advice.h \
	%D%/syncer.c
EXTRA_DIST += \
	%D%/README.md

include %D%/config/Makefile.inc
include %D%/folder/Makefile.inc
include %D%/net/Makefile.inc
include %D%/system/Makefile.inc
