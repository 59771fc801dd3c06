##  Makefile.inc - decided gets and conditional writes

libcore_a_SOURCES += \
	%D%/condition.c %D%/condition.h \
	%D%/key_queue.c %D%/key_queue.h \
	%D%/lease_queue.c %D%/lease_queue.h \
	%D%/leases.c %D%/leases.h \
	%D%/phases.c %D%/phases.h \
	%D%/proposer.c %D%/proposer.h \
	%D%/proposer_state.h \
	%D%/short_path.c %D%/short_path.h \
	%D%/stalls.c %D%/stalls.h \
	%D%/votes.c %D%/votes.h
