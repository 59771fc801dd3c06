##  Makefile.inc - the unit tests of actors/antientropy/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/antientropy_rig.h \
	%D%/fake_replica.h \
	%D%/test_antientropy.c \
	%D%/test_cleanup.c \
	%D%/test_near_source.c \
	%D%/test_purge.c \
	%D%/test_rebuild.c \
	%D%/test_schedule.c \
	%D%/test_voter_passes.c
