##  Makefile.inc - what all commands of `cartwheel` share, and the shell

cartwheel_SOURCES += \
	%D%/cmd_shell.c \
	%D%/command.c %D%/command.h \
	%D%/connect.c %D%/connect.h \
	%D%/contact.c %D%/contact.h \
	%D%/decided.c %D%/decided.h \
	%D%/help.c %D%/help.h \
	%D%/interrupt.c %D%/interrupt.h \
	%D%/key.c %D%/key.h \
	%D%/line_editor.c %D%/line_editor.h \
	%D%/local_secret.c %D%/local_secret.h \
	%D%/main.c \
	%D%/options.c %D%/options.h \
	%D%/pipeline.c %D%/pipeline.h \
	%D%/shell_line.c %D%/shell_line.h
