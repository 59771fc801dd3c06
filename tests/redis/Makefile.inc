##  Makefile.inc - the unit tests of tools/redis/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_layout.c \
	tools/redis/layout.c
