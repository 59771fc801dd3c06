##  Makefile.inc - backups, scrubs and disk space

libstore_a_SOURCES += \
	%D%/backup.c %D%/backup.h \
	%D%/repack.c %D%/repack.h \
	%D%/reserve.c %D%/reserve.h \
	%D%/scrub.c %D%/scrub.h \
	%D%/space.c %D%/space.h
