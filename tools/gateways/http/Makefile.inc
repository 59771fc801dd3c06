##  Makefile.inc - `cartwheel http`

libtools_a_SOURCES += \
	%D%/body_sum.c %D%/body_sum.h \
	%D%/bulk.c \
	%D%/cmd_http.c \
	%D%/conditional.c %D%/conditional.h \
	%D%/count.c \
	%D%/exchange.c %D%/exchange.h \
	%D%/gateway.c %D%/gateway.h \
	%D%/health_checks.c %D%/health_checks.h \
	%D%/input.c %D%/input.h \
	%D%/json_items.c %D%/json_items.h \
	%D%/key_ranks.c \
	%D%/key_ttl.c \
	%D%/list_keys.c \
	%D%/patch_key.c \
	%D%/seen.c %D%/seen.h \
	%D%/siblings_body.c %D%/siblings_body.h \
	%D%/single_key.c \
	%D%/tag.c %D%/tag.h \
	%D%/tagged_call.c %D%/tagged_call.h \
	%D%/watches.c %D%/watches.h
EXTRA_DIST += %D%/README.md %D%/openapi.json
