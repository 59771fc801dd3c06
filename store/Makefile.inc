##  Makefile.inc - the files of store/

libstore_a_SOURCES = \
	%D%/file_limit.c %D%/file_limit.h \
	%D%/folder.c %D%/folder.h %D%/folder_lock.c \
	%D%/folder_pin.c %D%/folder_pin.h \
	%D%/host_limits.c %D%/host_limits.h \
	%D%/hot_records.c %D%/hot_records.h \
	%D%/identity_row.c %D%/identity_row.h \
	%D%/record.c %D%/record.h \
	%D%/steady_clock.h \
	%D%/store.c %D%/store.h \
	%D%/thread_limit.h
EXTRA_DIST += \
	%D%/README.md
# The actors walk over a store, so this is as pure as they are.
libcore_a_SOURCES += %D%/walk.c %D%/walk.h

include %D%/bdb/Makefile.inc
include %D%/memory/Makefile.inc
include %D%/salvage/Makefile.inc
