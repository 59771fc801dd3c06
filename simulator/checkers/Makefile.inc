##  Makefile.inc - the checkers of the simulator

libsimulator_a_SOURCES += \
	%D%/answers.c %D%/answers.h \
	%D%/at_rest.c %D%/at_rest.h \
	%D%/counted.c %D%/counted.h \
	%D%/ended.c %D%/ended.h \
	%D%/fences.c %D%/fences.h \
	%D%/hints.c %D%/hints.h \
	%D%/last_write_wins.c %D%/last_write_wins.h \
	%D%/lost_disks.c %D%/lost_disks.h \
	%D%/membership.c %D%/membership.h \
	%D%/ownership.c %D%/ownership.h \
	%D%/read_quorum.c %D%/read_quorum.h \
	%D%/replies.c %D%/replies.h \
	%D%/session_time.c %D%/session_time.h \
	%D%/slot_acks.c %D%/slot_acks.h \
	%D%/slot_rows.c %D%/slot_rows.h \
	%D%/slot_table.c %D%/slot_table.h \
	%D%/space.c %D%/space.h \
	%D%/stamps.c %D%/stamps.h \
	%D%/stock.c %D%/stock.h \
	%D%/stores.c %D%/stores.h \
	%D%/trees.c %D%/trees.h
