##  Makefile.inc - what all commands of `cartwheel` share, and the shell

libtools_a_SOURCES += \
	%D%/broadcast.c %D%/broadcast.h \
	%D%/callee.c %D%/callee.h \
	%D%/cluster_monitor.c %D%/cluster_monitor.h \
	%D%/cmd_shell.c \
	%D%/command.c %D%/command.h %D%/command_output.c \
	%D%/connect.c %D%/connect.h \
	%D%/contact.c %D%/contact.h \
	%D%/decided.c %D%/decided.h \
	%D%/help.c %D%/help.h \
	%D%/interrupt.c %D%/interrupt.h \
	%D%/key.c %D%/key.h \
	%D%/key_scan.c %D%/key_scan.h \
	%D%/line_editor.c %D%/line_editor.h \
	%D%/local_secret.c %D%/local_secret.h \
	%D%/member_file.c %D%/member_file.h \
	%D%/node_probe.c %D%/node_probe.h \
	%D%/node_view.c %D%/node_view.h \
	%D%/options.c %D%/options.h \
	%D%/pipeline.c %D%/pipeline.h \
	%D%/quantity.c %D%/quantity.h \
	%D%/readiness.c %D%/readiness.h \
	%D%/region_report.c %D%/region_report.h \
	%D%/replies.c %D%/replies.h \
	%D%/service_log.c %D%/service_log.h \
	%D%/shell_line.c %D%/shell_line.h \
	%D%/user_report.c %D%/user_report.h \
	%D%/vote_report.c %D%/vote_report.h
cartwheel_SOURCES = %D%/main.c
