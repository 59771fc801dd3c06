##  Makefile.inc - the tests of tools/common/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_archive.c \
	%D%/test_base64.c \
	%D%/test_host_address.c \
	%D%/test_json_text.c \
	%D%/test_print.c \
	%D%/test_redis_layout.c \
	%D%/test_redis_score.c \
	%D%/test_resp.c \
	%D%/test_timestamp.c
%C%_unit_LDADD = $(tools_test_libraries)
