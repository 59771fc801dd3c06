##  Makefile.inc - `cartwheel simulate`, and the program behind it

libtools_a_SOURCES += %D%/cmd_simulate.c

bin_PROGRAMS += cartwheel-simulate
cartwheel_simulate_SOURCES = \
	%D%/cartwheel_simulate.c \
	%D%/config_folder.c %D%/config_folder.h \
	%D%/simulate_report.c %D%/simulate_report.h \
	tools/cli/command_output.c \
	tools/cli/service_log.c \
	tools/common/print.c
cartwheel_simulate_LDADD = libactors.a libsimulator.a libcore.a libstore.a $(client_libraries) \
	$(MD_LIBS) -lm
