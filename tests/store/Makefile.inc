##  Makefile.inc - the unit tests of store/
# sanitized: release

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/bdb_rig.h \
	%D%/fake_machine.h \
	%D%/folder.h \
	%D%/frames.h \
	%D%/kernel.c %D%/kernel.h \
	%D%/pauses.c %D%/pauses.h \
	%D%/session.h \
	%D%/states.c %D%/states.h \
	%D%/test_backup.c \
	%D%/test_bdb.c \
	%D%/test_btrees.c \
	%D%/test_cache.c \
	%D%/test_cache_meter.c \
	%D%/test_checkpoint.c \
	%D%/test_checksum.c \
	%D%/test_compression_mark.c \
	%D%/test_compressor.c \
	%D%/test_dictionary_rows.c \
	%D%/test_direct_log.c \
	%D%/test_erasure.c \
	%D%/test_eviction.c \
	%D%/test_extents.c \
	%D%/test_histories.c \
	%D%/test_host_limits.c \
	%D%/test_io_error.c \
	%D%/test_leaf_index.c \
	%D%/test_log_ahead.c \
	%D%/test_log_files.c \
	%D%/test_map.c \
	%D%/test_memory_store.c \
	%D%/test_packed.c \
	%D%/test_read_probe.c \
	%D%/test_record.c \
	%D%/test_recovery_check.c \
	%D%/test_repack.c \
	%D%/test_reserve.c \
	%D%/test_salvage.c \
	%D%/test_scrub.c \
	%D%/test_settings_check.c \
	%D%/test_slabs.c \
	%D%/test_store.c \
	%D%/test_store_watermark.c \
	%D%/test_stub.c \
	%D%/test_watermark.c \
	%D%/visit.h
