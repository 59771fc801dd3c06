##  Makefile.inc - the tests of tools/cli/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_decided.c \
	%D%/test_key.c \
	%D%/test_options.c \
	%D%/test_quantity.c \
	%D%/test_readiness.c \
	%D%/test_region_report.c \
	%D%/test_shell_line.c \
	%D%/test_vote_report.c
%C%_unit_LDADD = $(tools_test_libraries)
