##  Makefile.inc - the unit tests of tools/redis/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_fairness.c \
	%D%/test_layout.c \
	tools/redis/fairness.c \
	tools/redis/layout.c
