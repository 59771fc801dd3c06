##  Makefile.inc - `cartwheel simulate`

libtools_a_SOURCES += \
	%D%/cmd_simulate.c \
	%D%/config_folder.c %D%/config_folder.h \
	%D%/simulate_report.c %D%/simulate_report.h
