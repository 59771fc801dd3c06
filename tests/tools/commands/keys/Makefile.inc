##  Makefile.inc - the tests of tools/commands/keys/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_usage.c
%C%_unit_LDADD = $(tools_test_libraries)
