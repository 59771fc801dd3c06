##  Makefile.inc - `cartwheel bench`

libtools_a_SOURCES += \
	%D%/bench_load.c %D%/bench_load.h \
	%D%/bench_report.c %D%/bench_report.h \
	%D%/chart.c %D%/chart.h \
	%D%/cmd_bench.c \
	%D%/zipf.c %D%/zipf.h
