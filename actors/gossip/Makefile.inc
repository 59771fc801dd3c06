##  Makefile.inc - the files of this actor

libcore_a_SOURCES += \
	%D%/admin.c %D%/admin.h \
	%D%/admin_reply.c %D%/admin_reply.h \
	%D%/announce.c %D%/announce.h \
	%D%/assignment.c %D%/assignment.h \
	%D%/backpressure.c %D%/backpressure.h \
	%D%/bootstrap.c %D%/bootstrap.h \
	%D%/capabilities.c %D%/capabilities.h \
	%D%/cluster_state.c %D%/cluster_state.h \
	%D%/consent.c %D%/consent.h \
	%D%/departure.c %D%/departure.h \
	%D%/exclusion.c %D%/exclusion.h \
	%D%/failure_detector.c %D%/failure_detector.h \
	%D%/farewell.c %D%/farewell.h \
	%D%/gossip.c \
	%D%/hello.c %D%/hello.h \
	%D%/horizon.c %D%/horizon.h \
	%D%/identity.c %D%/identity.h \
	%D%/incarnation.c %D%/incarnation.h \
	%D%/join.c %D%/join.h \
	%D%/join_reply.c %D%/join_reply.h \
	%D%/merge.c %D%/merge.h \
	%D%/merger.c %D%/merger.h \
	%D%/neighbours.c %D%/neighbours.h \
	%D%/placement.c %D%/placement.h \
	%D%/probe.c %D%/probe.h \
	%D%/probe_budget.c %D%/probe_budget.h \
	%D%/push.c %D%/push.h \
	%D%/removal.c %D%/removal.h \
	%D%/slot_phase.c %D%/slot_phase.h \
	%D%/stake.c %D%/stake.h \
	%D%/state.c %D%/state.h \
	%D%/timers.c %D%/timers.h \
	%D%/transfers.c %D%/transfers.h
