##  Makefile.inc - Berkeley DB's system calls, and reads that wait for the disk

libstore_a_SOURCES += \
	%D%/cachestat.c %D%/cachestat.h \
	%D%/overlay.c %D%/overlay.h \
	%D%/readers.c %D%/readers.h \
	%D%/vfs.c %D%/vfs.h
