##  Makefile.inc - the unit tests of messages/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/items.h \
	%D%/notation.h \
	%D%/test_bundle.c \
	%D%/test_bytes.c \
	%D%/test_catalogue.c \
	%D%/test_certificate.c \
	%D%/test_codec.c \
	%D%/test_endpoint.c \
	%D%/test_escape.c \
	%D%/test_formats.c \
	%D%/test_message.c \
	%D%/test_minmax.c \
	%D%/test_number.c \
	%D%/test_patch.c \
	%D%/test_request.c \
	%D%/test_resolver.c \
	%D%/test_secret_text.c \
	%D%/test_skim.c \
	%D%/test_token.c
