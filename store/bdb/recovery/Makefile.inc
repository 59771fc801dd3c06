##  Makefile.inc - what precedes Berkeley DB's recovery

libstore_a_SOURCES += \
	%D%/page_cache.c %D%/page_cache.h \
	%D%/prefetch.c %D%/prefetch.h \
	%D%/recovery_check.c %D%/recovery_check.h
