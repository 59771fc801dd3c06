##  Makefile.inc - `cartwheel export` and `import`

cartwheel_SOURCES += \
	%D%/batch.c %D%/batch.h \
	%D%/cluster_time.c %D%/cluster_time.h \
	%D%/cmd_export.c \
	%D%/cmd_import.c \
	%D%/csv_reader.c %D%/csv_reader.h \
	%D%/entry.c %D%/entry.h \
	%D%/import_limits.c %D%/import_limits.h \
	%D%/json_pairs.c %D%/json_pairs.h \
	%D%/json_reader.c %D%/json_reader.h \
	%D%/line_reader.c %D%/line_reader.h \
	%D%/loader.c %D%/loader.h \
	%D%/redis_import.c %D%/redis_import.h \
	%D%/redis_source.c %D%/redis_source.h \
	%D%/spool.c %D%/spool.h \
	%D%/text_export.c %D%/text_export.h \
	%D%/text_import.c %D%/text_import.h \
	%D%/timestamp.c %D%/timestamp.h
cartwheel_LDADD += $(CSV_LIBS) $(HIREDIS_LIBS)
EXTRA_DIST += %D%/README.md
