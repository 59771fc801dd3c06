##  Makefile.inc - the files of this actor

libcore_a_SOURCES += \
	%D%/add.c %D%/add.h \
	%D%/admission.c %D%/admission.h \
	%D%/attempts.c %D%/attempts.h \
	%D%/background.c %D%/background.h \
	%D%/busy_keys.c %D%/busy_keys.h \
	%D%/bypass.c %D%/bypass.h \
	%D%/capability_gate.c %D%/capability_gate.h \
	%D%/condition.c %D%/condition.h \
	%D%/coordinator.c \
	%D%/coordinator_state.h \
	%D%/crossing.c %D%/crossing.h \
	%D%/dating.c %D%/dating.h \
	%D%/decided_get.c %D%/decided_get.h \
	%D%/delegate.c %D%/delegate.h \
	%D%/digests.c %D%/digests.h \
	%D%/edits.c %D%/edits.h \
	%D%/fanout.c %D%/fanout.h \
	%D%/fence.c %D%/fence.h \
	%D%/floors.c %D%/floors.h \
	%D%/follower_list.c %D%/follower_list.h \
	%D%/forward.c %D%/forward.h \
	%D%/get.c %D%/get.h \
	%D%/guessed_write.c %D%/guessed_write.h \
	%D%/hedge.c %D%/hedge.h \
	%D%/home.c %D%/home.h \
	%D%/inspect.c %D%/inspect.h \
	%D%/kept_states.c %D%/kept_states.h \
	%D%/key_queue.c %D%/key_queue.h \
	%D%/keys.c %D%/keys.h \
	%D%/lag.c %D%/lag.h \
	%D%/lookup.c %D%/lookup.h \
	%D%/margins.c %D%/margins.h \
	%D%/memory_budget.c %D%/memory_budget.h \
	%D%/operation.c %D%/operation.h \
	%D%/operation_input.c %D%/operation_input.h \
	%D%/overload.c %D%/overload.h \
	%D%/overwrite.c %D%/overwrite.h \
	%D%/paths.c %D%/paths.h \
	%D%/peer_health.c %D%/peer_health.h \
	%D%/permission.c %D%/permission.h \
	%D%/pings.c %D%/pings.h \
	%D%/plan.c %D%/plan.h \
	%D%/plan_state.h \
	%D%/plan_votes.c \
	%D%/plan_warnings.c \
	%D%/proposer.c %D%/proposer.h \
	%D%/purge_report.c %D%/purge_report.h \
	%D%/put.c %D%/put.h \
	%D%/quorum.c %D%/quorum.h \
	%D%/repeats.c %D%/repeats.h \
	%D%/reply.c %D%/reply.h \
	%D%/report.c %D%/report.h \
	%D%/request_limits.c %D%/request_limits.h \
	%D%/restore.c %D%/restore.h \
	%D%/ring_survey.c %D%/ring_survey.h \
	%D%/ring_updates.c %D%/ring_updates.h \
	%D%/script_op.c %D%/script_op.h \
	%D%/selection.c %D%/selection.h \
	%D%/short_path.c %D%/short_path.h \
	%D%/sparing.c %D%/sparing.h \
	%D%/stalls.c %D%/stalls.h \
	%D%/statistics.c %D%/statistics.h \
	%D%/throttle.c %D%/throttle.h \
	%D%/top_keys.c %D%/top_keys.h \
	%D%/turn_lines.c %D%/turn_lines.h \
	%D%/turns.c %D%/turns.h \
	%D%/votes.c %D%/votes.h \
	%D%/waiting.c %D%/waiting.h \
	%D%/warmup.c %D%/warmup.h
