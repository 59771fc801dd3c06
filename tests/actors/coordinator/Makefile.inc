##  Makefile.inc - the unit tests of actors/coordinator/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/coordinator_rig.h \
	%D%/fence_rig.h \
	%D%/put_rig.h \
	%D%/test_add.c \
	%D%/test_admission.c \
	%D%/test_attempts.c \
	%D%/test_background.c \
	%D%/test_bypass.c \
	%D%/test_coordinator.c \
	%D%/test_cross_region.c \
	%D%/test_degraded.c \
	%D%/test_delegate.c \
	%D%/test_deltas.c \
	%D%/test_expiry.c \
	%D%/test_fanout.c \
	%D%/test_fence.c \
	%D%/test_fields.c \
	%D%/test_floors.c \
	%D%/test_follower_list.c \
	%D%/test_get.c \
	%D%/test_hedge.c \
	%D%/test_kept_states.c \
	%D%/test_key_listing.c \
	%D%/test_lease_queue.c \
	%D%/test_lookup.c \
	%D%/test_memory_budget.c \
	%D%/test_mint.c \
	%D%/test_overload.c \
	%D%/test_paths.c \
	%D%/test_peer_health.c \
	%D%/test_permission.c \
	%D%/test_pings.c \
	%D%/test_plan.c \
	%D%/test_proposer.c \
	%D%/test_put.c \
	%D%/test_quorum.c \
	%D%/test_read_group.c \
	%D%/test_regions.c \
	%D%/test_repeats.c \
	%D%/test_report.c \
	%D%/test_restore.c \
	%D%/test_ring_survey.c \
	%D%/test_script_op.c \
	%D%/test_short_path.c \
	%D%/test_slow_requests.c \
	%D%/test_slow_member.c \
	%D%/test_stalls.c \
	%D%/test_throttle.c \
	%D%/test_top_keys.c \
	%D%/test_unconfirmed.c \
	%D%/test_unready.c \
	%D%/test_waiting.c
