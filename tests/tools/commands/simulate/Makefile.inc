##  Makefile.inc - the tests of tools/commands/simulate/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_config_folder.c \
	%D%/test_simulate_report.c \
	tools/commands/simulate/config_folder.c \
	tools/commands/simulate/simulate_report.c
%C%_unit_LDADD = libsimulator.a $(tools_test_libraries)
