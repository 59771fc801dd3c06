##  Makefile.inc - the files of this actor

libcore_a_SOURCES += \
	%D%/antientropy.c %D%/antientropy_state.h \
	%D%/cleanup.c %D%/cleanup.h \
	%D%/comparison.c %D%/comparison.h \
	%D%/key_repair.c %D%/key_repair.h \
	%D%/pair.c %D%/pair.h \
	%D%/purge.c %D%/purge.h \
	%D%/purge_pace.c %D%/purge_pace.h \
	%D%/purge_pass.c %D%/purge_pass.h \
	%D%/rebuild.c %D%/rebuild.h \
	%D%/roots.c %D%/roots.h \
	%D%/schedule.c %D%/schedule.h
