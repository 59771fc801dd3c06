##  Makefile.inc - the tests of tools/commands/tour/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_package_index.c \
	tools/commands/tour/package_index.c \
	tools/commands/tour/tour.c
%C%_unit_LDADD = $(tools_test_libraries)
