##  Makefile.inc - the files of this actor

libcore_a_SOURCES += \
	%D%/acceptor.c %D%/acceptor.h \
	%D%/additions.c %D%/additions.h \
	%D%/audit.c %D%/audit.h \
	%D%/backlog.c %D%/backlog.h \
	%D%/budget.c %D%/budget.h \
	%D%/census.c %D%/census.h \
	%D%/change_log.c %D%/change_log.h \
	%D%/commit_queue.c %D%/commit_queue.h \
	%D%/compaction.c %D%/compaction.h \
	%D%/damage.c %D%/damage.h \
	%D%/delta.c %D%/delta.h \
	%D%/discard.c %D%/discard.h \
	%D%/disk_space.c %D%/disk_space.h \
	%D%/dual_writes.c %D%/dual_writes.h \
	%D%/due.c %D%/due.h \
	%D%/expiry.c %D%/expiry.h \
	%D%/folding.c %D%/folding.h \
	%D%/gathering.c %D%/gathering.h \
	%D%/hints.c %D%/hints.h \
	%D%/jobs.c %D%/jobs.h \
	%D%/key_limits.c %D%/key_limits.h \
	%D%/listing.c %D%/listing.h \
	%D%/metadata.c %D%/metadata.h \
	%D%/metadata_store.c %D%/metadata_store.h \
	%D%/minter.c %D%/minter.h \
	%D%/minting.c %D%/minting.h \
	%D%/older_copy.c %D%/older_copy.h \
	%D%/overdue.c %D%/overdue.h \
	%D%/own_context.c %D%/own_context.h \
	%D%/parking.c %D%/parking.h \
	%D%/patches.c %D%/patches.h \
	%D%/pruning.c %D%/pruning.h \
	%D%/read_answer.c %D%/read_answer.h \
	%D%/reads.c %D%/reads.h \
	%D%/recent_replies.c %D%/recent_replies.h \
	%D%/records.c %D%/records.h \
	%D%/relay.c %D%/relay.h \
	%D%/repair_source.c %D%/repair_source.h \
	%D%/replica.c \
	%D%/replica_state.c %D%/replica_state.h \
	%D%/summary.c %D%/summary.h \
	%D%/sweep.c %D%/sweep.h \
	%D%/tickets.c %D%/tickets.h \
	%D%/tombstones.c %D%/tombstones.h \
	%D%/writes.c %D%/writes.h
