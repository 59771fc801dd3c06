##  Makefile.inc - the files of this actor

libcore_a_SOURCES += \
	%D%/admin_reply.c %D%/admin_reply.h \
	%D%/admin_request.c %D%/admin_request.h \
	%D%/announce.c %D%/announce.h \
	%D%/backpressure.c %D%/backpressure.h \
	%D%/bootstrap.c %D%/bootstrap.h \
	%D%/cluster_digest.c %D%/cluster_state.c %D%/cluster_state.h \
	%D%/departure.c %D%/departure.h \
	%D%/failure_detector.c %D%/failure_detector.h \
	%D%/gossip.c \
	%D%/gossip_state.c %D%/gossip_state.h \
	%D%/hello.c %D%/hello.h \
	%D%/horizon.c %D%/horizon.h \
	%D%/identity.c %D%/identity.h \
	%D%/incarnation.c %D%/incarnation.h \
	%D%/join.c %D%/join.h \
	%D%/join_merge.c %D%/join_merge.h \
	%D%/join_reply.c %D%/join_reply.h \
	%D%/last_copy.c %D%/last_copy.h \
	%D%/last_use.c %D%/last_use.h \
	%D%/merge.c %D%/merge.h \
	%D%/neighbours.c %D%/neighbours.h \
	%D%/old_release.c %D%/old_release.h \
	%D%/old_wait.c %D%/old_wait.h \
	%D%/peer_clock.c %D%/peer_clock.h \
	%D%/placement.c %D%/placement.h \
	%D%/placement_apply.c %D%/placement_apply.h \
	%D%/probe.c %D%/probe.h \
	%D%/probe_budget.c %D%/probe_budget.h \
	%D%/push.c %D%/push.h \
	%D%/removal.c %D%/removal.h \
	%D%/removal_conflicts.c %D%/removal_conflicts.h \
	%D%/removal_drain.c %D%/removal_drain.h \
	%D%/removal_vote.c %D%/removal_vote.h \
	%D%/replicas.c %D%/replicas.h \
	%D%/salvaged.c %D%/salvaged.h \
	%D%/secret_notice.c %D%/secret_notice.h \
	%D%/shard_duty.c %D%/shard_duty.h \
	%D%/slot_phase.c %D%/slot_phase.h \
	%D%/spread.c %D%/spread.h \
	%D%/stop_notice.c %D%/stop_notice.h \
	%D%/strangers.c %D%/strangers.h \
	%D%/timers.c %D%/timers.h \
	%D%/transfers.c %D%/transfers.h \
	%D%/upgrade.c %D%/upgrade.h \
	%D%/user_admin.c %D%/user_admin.h \
	%D%/user_sync.c %D%/user_sync.h \
	%D%/voter_change.c %D%/voter_change.h
