##  Makefile.inc - the unit tests of actors/handoff/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/handoff_rig.h \
	%D%/test_handoff.c \
	%D%/test_handoff_leaving.c \
	%D%/test_outbox.c
