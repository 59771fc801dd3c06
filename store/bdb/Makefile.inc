##  Makefile.inc - the engine on Berkeley DB

libstore_a_SOURCES += \
	%D%/backup.c %D%/backup.h \
	%D%/backup_check.c %D%/backup_check.h \
	%D%/bases.c %D%/bases.h \
	%D%/bdb.c %D%/bdb.h \
	%D%/bdb_library.c %D%/bdb_library.h \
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
	%D%/io_error.c %D%/io_error.h \
	%D%/leaf.h \
	%D%/log_ahead.c %D%/log_ahead.h \
	%D%/log_files.c %D%/log_files.h \
	%D%/log_record.h \
	%D%/log_walk.c %D%/log_walk.h \
	%D%/overlay.c %D%/overlay.h \
	%D%/packed.c %D%/packed.h \
	%D%/page.c %D%/page.h \
	%D%/page_cache.c %D%/page_cache.h \
	%D%/prefetch.c %D%/prefetch.h \
	%D%/presence.c %D%/presence.h \
	%D%/read_probe.c %D%/read_probe.h \
	%D%/readers.c %D%/readers.h \
	%D%/recovery_check.c %D%/recovery_check.h \
	%D%/repack.c %D%/repack.h \
	%D%/reserve.c %D%/reserve.h \
	%D%/room.h \
	%D%/scrub.c %D%/scrub.h \
	%D%/settings_check.c %D%/settings_check.h \
	%D%/slabs.c %D%/slabs.h \
	%D%/space.c %D%/space.h \
	%D%/stub.c %D%/stub.h \
	%D%/vfs.c %D%/vfs.h \
	%D%/watermark.c %D%/watermark.h
