##  Makefile.inc - the checkers of the simulator

libsimulator_a_SOURCES += \
	%D%/at_rest.c %D%/at_rest.h \
	%D%/counts.c %D%/counts.h \
	%D%/due_times.c %D%/due_times.h \
	%D%/far_links.c %D%/far_links.h \
	%D%/fences.c %D%/fences.h \
	%D%/hint_deletion.c %D%/hint_deletion.h \
	%D%/inventory.c %D%/inventory.h \
	%D%/last_write_wins.c %D%/last_write_wins.h \
	%D%/lost_disks.c %D%/lost_disks.h \
	%D%/membership.c %D%/membership.h \
	%D%/merkle_trees.c %D%/merkle_trees.h \
	%D%/one_server.c %D%/one_server.h \
	%D%/ownership.c %D%/ownership.h \
	%D%/parked_messages.c %D%/parked_messages.h \
	%D%/read_quorum.c %D%/read_quorum.h \
	%D%/region_loss.c %D%/region_loss.h \
	%D%/repeated_mints.c %D%/repeated_mints.h \
	%D%/replica_reads.c %D%/replica_reads.h \
	%D%/replies.c %D%/replies.h \
	%D%/session_time.c %D%/session_time.h \
	%D%/shop_mints.c %D%/shop_mints.h \
	%D%/shop_replies.c %D%/shop_replies.h \
	%D%/shop_space.c %D%/shop_space.h \
	%D%/slot_acks.c %D%/slot_acks.h \
	%D%/slot_rows.c %D%/slot_rows.h \
	%D%/slot_table.c %D%/slot_table.h \
	%D%/stages.c %D%/stages.h \
	%D%/stamps.c %D%/stamps.h \
	%D%/stores.c %D%/stores.h \
	%D%/summaries.c %D%/summaries.h \
	%D%/ttl.c %D%/ttl.h \
	%D%/ttl_space.c %D%/ttl_space.h
