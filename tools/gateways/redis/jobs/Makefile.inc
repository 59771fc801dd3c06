##  Makefile.inc - a command in progress, and the state that commands see

libtools_a_SOURCES += \
	%D%/fallback_log.c %D%/fallback_log.h \
	%D%/job.c %D%/job.h \
	%D%/key_patterns.c %D%/key_patterns.h \
	%D%/refusal.c %D%/refusal.h \
	%D%/refusal_log.c %D%/refusal_log.h \
	%D%/resp_parser.c %D%/resp_parser.h \
	%D%/session_guard.c %D%/session_guard.h \
	%D%/slow_log.c %D%/slow_log.h \
	%D%/watched_key.c %D%/watched_key.h
