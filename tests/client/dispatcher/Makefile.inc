##  Makefile.inc - the unit tests of the dispatcher, which replace the transport and the clock

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/model_nodes.c %D%/model_nodes.h \
	%D%/test_dispatcher.c \
	%D%/test_failed_tries.c
