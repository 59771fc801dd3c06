##  Makefile.inc - the files of store/

libstore_a_SOURCES = \
	%D%/backup.c %D%/backup.h \
	%D%/bdb.c \
	%D%/btrees.c %D%/btrees.h \
	%D%/checkpoint.c %D%/checkpoint.h \
	%D%/clock.h \
	%D%/fault.c %D%/fault.h \
	%D%/flushed.c %D%/flushed.h \
	%D%/folder.c %D%/folder.h \
	%D%/glance.c %D%/glance.h \
	%D%/hooks.c %D%/hooks.h \
	%D%/logs.c %D%/logs.h \
	%D%/map.c %D%/map.h \
	%D%/memory_store.c %D%/memory_store.h \
	%D%/pieces.c %D%/pieces.h \
	%D%/progress.c %D%/progress.h \
	%D%/record.c %D%/record.h \
	%D%/relics.c %D%/relics.h \
	%D%/remains.c %D%/remains.h \
	%D%/reserve.c %D%/reserve.h \
	%D%/store.c %D%/store.h \
	%D%/trouble.c %D%/trouble.h \
	%D%/verify.c %D%/verify.h
EXTRA_DIST += \
	%D%/README.md
# The actors walk over a store, so this is as pure as they are.
libcore_a_SOURCES += %D%/walk.c %D%/walk.h
