##  Makefile.inc - the tests of tools/commands/status/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_catch_up.c \
	%D%/test_event_digest.c \
	%D%/test_event_text.c \
	%D%/test_follower_note.c \
	%D%/test_gateway_note.c \
	%D%/test_health.c \
	%D%/test_key_ranking.c \
	%D%/test_outlook.c \
	%D%/test_shard_note.c
%C%_unit_LDADD = $(tools_test_libraries)
