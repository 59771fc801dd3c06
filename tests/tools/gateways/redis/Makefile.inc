##  Makefile.inc - the tests of tools/gateways/redis/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_fairness.c
%C%_unit_LDADD = $(tools_test_libraries)
