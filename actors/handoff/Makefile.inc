##  Makefile.inc - the files of this actor

libcore_a_SOURCES += \
	%D%/handoff.c %D%/handoff_state.h \
	%D%/hint_sender.c %D%/hint_sender.h \
	%D%/routes.c %D%/routes.h
