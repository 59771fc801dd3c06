##  Makefile.inc - which slots change their owners, and how

libcore_a_SOURCES += \
	%D%/departure.c %D%/departure.h \
	%D%/placement.c %D%/placement.h \
	%D%/placement_apply.c %D%/placement_apply.h \
	%D%/relocation.c %D%/relocation.h \
	%D%/replication_factor.c %D%/replication_factor.h \
	%D%/slot_phase.c %D%/slot_phase.h \
	%D%/spread.c %D%/spread.h \
	%D%/transfers.c %D%/transfers.h \
	%D%/voter_change.c %D%/voter_change.h
