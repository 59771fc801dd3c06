##  Makefile.inc - scripts in Lua

libtools_a_SOURCES += \
	%D%/cpu_meter.c %D%/cpu_meter.h \
	%D%/listings.c %D%/listings.h \
	%D%/sandbox.c %D%/sandbox.h \
	%D%/sandbox_library.c %D%/sandbox_library.h \
	%D%/sandbox_match.c %D%/sandbox_match.h \
	%D%/script.c %D%/script.h \
	%D%/script_cache.c %D%/script_cache.h
