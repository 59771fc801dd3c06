##  Makefile.inc - the continuous backup and `cartwheel watch`

cartwheel_SOURCES += \
	%D%/backup_folder.c %D%/backup_folder.h \
	%D%/backup_writer.c %D%/backup_writer.h \
	%D%/cmd_watch.c \
	%D%/contents.c %D%/contents.h \
	%D%/follow_export.c %D%/follow_export.h \
	%D%/follower.c %D%/follower.h \
	%D%/key_table.c %D%/key_table.h \
	%D%/member_poll.c %D%/member_poll.h \
	%D%/moment_import.c %D%/moment_import.h \
	%D%/rollback.c %D%/rollback.h \
	%D%/thinning.c %D%/thinning.h \
	%D%/tracker.c %D%/tracker.h \
	%D%/watcher.c %D%/watcher.h
EXTRA_DIST += %D%/README.md
