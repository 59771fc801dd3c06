##  Makefile.inc - the engine on Berkeley DB

libstore_a_SOURCES += \
	%D%/bdb.c %D%/bdb.h \
	%D%/bdb_library.c %D%/bdb_library.h \
	%D%/cache.c %D%/cache.h \
	%D%/cache_meter.c %D%/cache_meter.h \
	%D%/compression_mark.c %D%/compression_mark.h \
	%D%/environment.c %D%/environment.h \
	%D%/settings_check.c %D%/settings_check.h

include %D%/errors/Makefile.inc
include %D%/io/Makefile.inc
include %D%/log/Makefile.inc
include %D%/pages/Makefile.inc
include %D%/recovery/Makefile.inc
include %D%/trees/Makefile.inc
include %D%/upkeep/Makefile.inc
