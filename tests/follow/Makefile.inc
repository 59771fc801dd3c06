##  Makefile.inc - the unit tests of tools/follow/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_backup_folder.c \
	%D%/test_contents.c \
	%D%/test_tracker.c \
	tools/common/archive.c \
	tools/common/atomic_file.c \
	tools/common/print.c \
	tools/follow/backup_folder.c \
	tools/follow/backup_writer.c \
	tools/follow/contents.c \
	tools/follow/key_table.c \
	tools/follow/thinning.c \
	tools/follow/tracker.c
