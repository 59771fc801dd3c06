##  Makefile.inc - a key's read, its waiting commands, and its write

libtools_a_SOURCES += \
	%D%/concurrency_limit.c %D%/concurrency_limit.h \
	%D%/doubtful_read.c %D%/doubtful_read.h \
	%D%/fast_path.c %D%/fast_path.h \
	%D%/flight.c %D%/flight.h \
	%D%/lanes.c %D%/lanes.h \
	%D%/last_write.c %D%/last_write.h \
	%D%/lazy_renewal.c %D%/lazy_renewal.h \
	%D%/ordering.c %D%/ordering.h \
	%D%/readers_first.c %D%/readers_first.h \
	%D%/round_table.c %D%/round_table.h \
	%D%/round_turn.c %D%/round_turn.h \
	%D%/rounds.c %D%/rounds.h
