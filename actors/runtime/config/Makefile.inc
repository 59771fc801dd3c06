##  Makefile.inc - the configuration, and the checks before a start

libactors_a_SOURCES += \
	%D%/certificate_files.c %D%/certificate_files.h \
	%D%/config.c %D%/config.h \
	%D%/config_errors.c %D%/config_errors.h \
	%D%/config_table.c %D%/config_table.h \
	%D%/config_value.c %D%/config_value.h \
	%D%/preflight.c %D%/preflight.h \
	%D%/secure_folder.c %D%/secure_folder.h \
	%D%/shard_config.c %D%/shard_config.h \
	%D%/zpl.c %D%/zpl.h
