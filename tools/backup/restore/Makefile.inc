##  Makefile.inc - the restore to a moment

libtools_a_SOURCES += \
	%D%/moment_export.c %D%/moment_export.h \
	%D%/moment_import.c %D%/moment_import.h \
	%D%/moment_restore.c %D%/moment_restore.h \
	%D%/moment_text.c %D%/moment_text.h \
	%D%/rollback.c %D%/rollback.h \
	%D%/state_spool.c %D%/state_spool.h
