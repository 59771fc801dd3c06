##  Makefile.inc - the tests of tools/commands/admin/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_replicas_request.c \
	%D%/test_transfer_progress.c \
	%D%/test_usage.c
%C%_unit_LDADD = $(tools_test_libraries)
