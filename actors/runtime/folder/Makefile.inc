##  Makefile.inc - what a start does with a damaged, restored or outdated data folder

libactors_a_SOURCES += \
	%D%/copy_file.c %D%/copy_file.h \
	%D%/former_members.c %D%/former_members.h \
	%D%/recovery_report.c %D%/recovery_report.h \
	%D%/salvage_copy.c %D%/salvage_copy.h \
	%D%/store_replacement.c %D%/store_replacement.h \
	%D%/unclean_stop.c %D%/unclean_stop.h \
	%D%/unused_cluster.c %D%/unused_cluster.h
