##  Makefile.inc - the tests of tools/gateways/shared/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_auth.c \
	%D%/test_fair_queue.c \
	%D%/test_listener.c \
	%D%/test_multiplexer.c
%C%_unit_LDADD = $(tools_test_libraries)
%C%_unit_LDFLAGS = -Wl,--wrap=dispatcher_start
