##  Makefile.inc - the unit tests of actors/gossip/
# sanitized: release

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/incarnation_rig.h \
	%D%/mesh.h \
	%D%/removal_rig.h \
	%D%/test_backpressure.c \
	%D%/test_bootstrap.c \
	%D%/test_cluster_state.c \
	%D%/test_departure.c \
	%D%/test_failure_detector.c \
	%D%/test_horizon.c \
	%D%/test_incarnation.c \
	%D%/test_join_merge.c \
	%D%/test_joining.c \
	%D%/test_latency_sampler.c \
	%D%/test_leaving.c \
	%D%/test_membership.c \
	%D%/test_neighbours.c \
	%D%/test_placement.c \
	%D%/test_removal.c \
	%D%/test_removal_conflicts.c \
	%D%/test_removal_drain.c \
	%D%/test_restored_folder.c \
	%D%/test_second_cluster.c \
	%D%/test_seed_poll.c \
	%D%/test_shard_duty.c \
	%D%/test_sides.c \
	%D%/test_single_node.c \
	%D%/test_slot_phase.c \
	%D%/test_stop_notice.c \
	%D%/test_strangers.c \
	%D%/test_timers.c \
	%D%/test_traffic.c \
	%D%/test_transfers.c \
	%D%/test_upgrade.c \
	%D%/test_voter_change.c \
	%D%/transfers_rig.h \
	tests/bench/census.c \
	tests/bench/crowd.c
%C%_unit_LDADD = libsimulator.a $(LDADD)
