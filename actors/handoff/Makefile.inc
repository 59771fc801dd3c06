##  Makefile.inc - the files of this actor

libcore_a_SOURCES += \
	%D%/courier.c %D%/courier.h \
	%D%/handoff.c \
	%D%/routes.c %D%/routes.h
