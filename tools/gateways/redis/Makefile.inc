##  Makefile.inc - `cartwheel redis`

libtools_a_SOURCES += \
	%D%/cmd_redis.c \
	%D%/connection.c %D%/connection.h \
	%D%/intake.c %D%/intake.h \
	%D%/key_count.c %D%/key_count.h \
	%D%/on_connection.c \
	%D%/on_keyspace.c \
	%D%/on_scripts.c \
	%D%/on_several.c \
	%D%/redis_report.c %D%/redis_report.h \
	%D%/redis_server.c %D%/redis_server.h \
	%D%/rename_plan.c %D%/rename_plan.h \
	%D%/renaming.c %D%/renaming.h \
	%D%/scan_page.c %D%/scan_page.h \
	%D%/shared_scripts.c %D%/shared_scripts.h \
	%D%/store_error.c %D%/store_error.h
tools_libraries += $(CJSON_LIBS) $(BITOP_LIBS) $(LUA_LIBS)
EXTRA_DIST += %D%/README.md

include %D%/batches/Makefile.inc
include %D%/commands/Makefile.inc
include %D%/jobs/Makefile.inc
include %D%/lua/Makefile.inc
include %D%/sentinel/Makefile.inc
