##  Makefile.inc - the folder of a continuous backup

libtools_a_SOURCES += \
	%D%/backup_chain.c %D%/backup_chain.h \
	%D%/backup_folder.c %D%/backup_folder.h \
	%D%/backup_history.c %D%/backup_history.h \
	%D%/backup_salvage.c %D%/backup_salvage.h \
	%D%/backup_upkeep.c %D%/backup_upkeep.h \
	%D%/backup_users.c %D%/backup_users.h \
	%D%/backup_writer.c %D%/backup_writer.h \
	%D%/disk_reserve.c %D%/disk_reserve.h \
	%D%/follow_export.c %D%/follow_export.h \
	%D%/round_file.c %D%/round_file.h \
	%D%/thinning.c %D%/thinning.h \
	%D%/users_file.c %D%/users_file.h
