##  Makefile.inc - what several jobs of export and import use

libtools_a_SOURCES += \
	%D%/cluster_time.c %D%/cluster_time.h \
	%D%/import_limits.c %D%/import_limits.h \
	%D%/key_groups.c %D%/key_groups.h \
	%D%/key_table.c %D%/key_table.h \
	%D%/prefix_list.c %D%/prefix_list.h \
	%D%/redis_options.c %D%/redis_options.h \
	%D%/temp_file.c %D%/temp_file.h \
	%D%/whole_key.c %D%/whole_key.h
