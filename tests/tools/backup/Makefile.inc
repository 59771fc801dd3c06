##  Makefile.inc - the tests of tools/backup/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_backup_folder.c \
	%D%/test_tracker.c
%C%_unit_LDADD = $(tools_test_libraries)
EXTRA_DIST += %D%/recipes
