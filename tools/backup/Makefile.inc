##  Makefile.inc - `cartwheel export`, `import` and `watch`

libtools_a_SOURCES += \
	%D%/cmd_export.c \
	%D%/cmd_import.c \
	%D%/cmd_watch.c
tools_libraries += $(CSV_LIBS) $(ZSTD_LIBS)
EXTRA_DIST += %D%/README.md

include %D%/feed/Makefile.inc
include %D%/folder/Makefile.inc
if GATEWAYS
include %D%/redis/Makefile.inc
tools_libraries += $(HIREDIS_LIBS)
endif
include %D%/restore/Makefile.inc
include %D%/shared/Makefile.inc
include %D%/text/Makefile.inc
