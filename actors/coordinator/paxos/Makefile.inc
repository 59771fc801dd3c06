##  Makefile.inc - decided gets and conditional writes

libcore_a_SOURCES += \
	%D%/busy_keys.c %D%/busy_keys.h \
	%D%/condition.c %D%/condition.h \
	%D%/decided_get.c %D%/decided_get.h \
	%D%/guessed_write.c %D%/guessed_write.h \
	%D%/key_queue.c %D%/key_queue.h \
	%D%/proposer.c %D%/proposer.h \
	%D%/short_path.c %D%/short_path.h \
	%D%/stalls.c %D%/stalls.h \
	%D%/turn_lines.c %D%/turn_lines.h \
	%D%/turns.c %D%/turns.h \
	%D%/votes.c %D%/votes.h
