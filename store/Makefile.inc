##  Makefile.inc - the files of store/

libstore_a_SOURCES = \
	%D%/backup.c %D%/backup.h \
	%D%/backup_check.c %D%/backup_check.h \
	%D%/bases.c %D%/bases.h \
	%D%/bdb.c \
	%D%/btrees.c %D%/btrees.h \
	%D%/cache.c %D%/cache.h \
	%D%/cache_meter.c %D%/cache_meter.h \
	%D%/cachestat.c %D%/cachestat.h \
	%D%/checkpoint.c %D%/checkpoint.h \
	%D%/checksum.c %D%/checksum.h \
	%D%/control_file.c %D%/control_file.h \
	%D%/copy_on_write.c %D%/copy_on_write.h \
	%D%/diagnosis.c %D%/diagnosis.h \
	%D%/environment.c %D%/environment.h \
	%D%/extents.c %D%/extents.h \
	%D%/failure.c %D%/failure.h \
	%D%/file_limit.c %D%/file_limit.h \
	%D%/folder.c %D%/folder.h %D%/folder_lock.c \
	%D%/hot_records.c %D%/hot_records.h \
	%D%/identity_row.c %D%/identity_row.h \
	%D%/io_error.c %D%/io_error.h \
	%D%/leaf.h \
	%D%/leaves.c %D%/leaves.h \
	%D%/log_ahead.c %D%/log_ahead.h \
	%D%/log_files.c %D%/log_files.h \
	%D%/log_record.h \
	%D%/machine.c %D%/machine.h \
	%D%/map.c %D%/map.h \
	%D%/members_file.c %D%/members_file.h \
	%D%/memory_store.c %D%/memory_store.h \
	%D%/overlay.c %D%/overlay.h \
	%D%/packed.c %D%/packed.h \
	%D%/page.c %D%/page.h \
	%D%/prefetch.c %D%/prefetch.h \
	%D%/presence.c %D%/presence.h \
	%D%/probes.c %D%/probes.h \
	%D%/readers.c %D%/readers.h \
	%D%/record.c %D%/record.h \
	%D%/recovery_check.c %D%/recovery_check.h \
	%D%/repack.c %D%/repack.h \
	%D%/replay.c %D%/replay.h \
	%D%/reserve.c %D%/reserve.h \
	%D%/room.h \
	%D%/salvage.c %D%/salvage.h \
	%D%/scrub.c %D%/scrub.h \
	%D%/settings_check.c %D%/settings_check.h \
	%D%/slabs.c %D%/slabs.h \
	%D%/space.c %D%/space.h \
	%D%/steady_clock.h \
	%D%/store.c %D%/store.h \
	%D%/stub.c %D%/stub.h \
	%D%/verify.c %D%/verify.h \
	%D%/vfs.c %D%/vfs.h \
	%D%/watermark.c %D%/watermark.h
EXTRA_DIST += \
	%D%/README.md
# The actors walk over a store, so this is as pure as they are.
libcore_a_SOURCES += %D%/walk.c %D%/walk.h
