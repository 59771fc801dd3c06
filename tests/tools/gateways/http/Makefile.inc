##  Makefile.inc - the tests of tools/gateways/http/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_body_sum.c \
	%D%/test_exchange.c \
	%D%/test_input.c \
	%D%/test_json_items.c \
	%D%/test_seen.c \
	%D%/test_siblings_body.c \
	%D%/test_tag.c
%C%_unit_LDADD = $(tools_test_libraries)
