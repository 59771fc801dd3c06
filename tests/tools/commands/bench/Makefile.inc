##  Makefile.inc - the tests of tools/commands/bench/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_bench_report.c \
	%D%/test_zipf.c
%C%_unit_LDADD = $(tools_test_libraries)
