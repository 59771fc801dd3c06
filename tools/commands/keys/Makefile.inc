##  Makefile.inc - the commands that read and write keys

libtools_a_SOURCES += \
	%D%/bulk_delete.c %D%/bulk_delete.h \
	%D%/cmd_add.c \
	%D%/cmd_delete.c \
	%D%/cmd_expire.c \
	%D%/cmd_get.c \
	%D%/cmd_inspect.c \
	%D%/cmd_keys.c \
	%D%/cmd_put.c \
	%D%/cmd_rank.c \
	%D%/cmd_write.c
