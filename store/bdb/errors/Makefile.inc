##  Makefile.inc - the first error of a store, and its cause

libstore_a_SOURCES += \
	%D%/diagnosis.c %D%/diagnosis.h \
	%D%/failure.c %D%/failure.h \
	%D%/io_error.c %D%/io_error.h
