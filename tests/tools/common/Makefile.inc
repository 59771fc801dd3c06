##  Makefile.inc - the tests of tools/common/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_redis_layout.c
%C%_unit_LDADD = $(tools_test_libraries)
