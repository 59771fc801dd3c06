##  Makefile.inc - the unit tests of simulator/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_bottleneck.c \
	%D%/test_checker_class.c \
	%D%/test_exemptions.c \
	%D%/test_stories.c \
	%D%/test_successors.c
%C%_unit_LDADD = libstories.a libsimulator.a $(LDADD)
