##  Makefile.inc - pages as they lie in a file

libstore_a_SOURCES += \
	%D%/checksum.c %D%/checksum.h \
	%D%/copy_on_write.c %D%/copy_on_write.h \
	%D%/leaf.h \
	%D%/new_page.c %D%/new_page.h \
	%D%/page.c %D%/page.h
