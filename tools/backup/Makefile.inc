##  Makefile.inc - `cartwheel export`, `import` and `watch`

libtools_a_SOURCES += \
	%D%/backup_chain.c %D%/backup_chain.h \
	%D%/backup_clock.c %D%/backup_clock.h \
	%D%/backup_folder.c %D%/backup_folder.h \
	%D%/backup_history.c %D%/backup_history.h \
	%D%/backup_salvage.c %D%/backup_salvage.h \
	%D%/backup_upkeep.c %D%/backup_upkeep.h \
	%D%/backup_users.c %D%/backup_users.h \
	%D%/backup_writer.c %D%/backup_writer.h \
	%D%/cluster_time.c %D%/cluster_time.h \
	%D%/cmd_export.c \
	%D%/cmd_import.c \
	%D%/cmd_watch.c \
	%D%/csv_reader.c %D%/csv_reader.h \
	%D%/disk_reserve.c %D%/disk_reserve.h \
	%D%/entry.c %D%/entry.h \
	%D%/entry_batch.c %D%/entry_batch.h \
	%D%/entry_loader.c %D%/entry_loader.h \
	%D%/entry_spool.c %D%/entry_spool.h \
	%D%/follow_export.c %D%/follow_export.h \
	%D%/follower.c %D%/follower.h \
	%D%/import_limits.c %D%/import_limits.h \
	%D%/json_pairs.c %D%/json_pairs.h \
	%D%/json_reader.c %D%/json_reader.h \
	%D%/key_diff.c %D%/key_diff.h \
	%D%/key_table.c %D%/key_table.h \
	%D%/line_reader.c %D%/line_reader.h \
	%D%/live_import.c %D%/live_import.h \
	%D%/member_poll.c %D%/member_poll.h \
	%D%/moment_export.c %D%/moment_export.h \
	%D%/moment_import.c %D%/moment_import.h \
	%D%/moment_restore.c %D%/moment_restore.h \
	%D%/moment_text.c %D%/moment_text.h \
	%D%/move_table.c %D%/move_table.h \
	%D%/newer_writes.c %D%/newer_writes.h \
	%D%/prefix_list.c %D%/prefix_list.h \
	%D%/redis_export.c %D%/redis_export.h \
	%D%/redis_import.c %D%/redis_import.h \
	%D%/redis_key.c %D%/redis_key.h \
	%D%/redis_link.c %D%/redis_link.h \
	%D%/redis_listener.c %D%/redis_listener.h \
	%D%/redis_loader.c %D%/redis_loader.h \
	%D%/redis_move.c %D%/redis_move.h \
	%D%/redis_source.c %D%/redis_source.h \
	%D%/redis_target.c %D%/redis_target.h \
	%D%/redis_verify.c %D%/redis_verify.h \
	%D%/rollback.c %D%/rollback.h \
	%D%/round_file.c %D%/round_file.h \
	%D%/state_spool.c %D%/state_spool.h \
	%D%/temp_file.c %D%/temp_file.h \
	%D%/text_export.c %D%/text_export.h \
	%D%/text_import.c %D%/text_import.h \
	%D%/thinning.c %D%/thinning.h \
	%D%/tracker.c %D%/tracker.h \
	%D%/users_file.c %D%/users_file.h \
	%D%/watcher.c %D%/watcher.h \
	%D%/whole_key.c %D%/whole_key.h
tools_libraries += $(CSV_LIBS) $(HIREDIS_LIBS) $(ZSTD_LIBS)
EXTRA_DIST += %D%/README.md
