##  Makefile.inc - cartwheeld, the program of a node

cartwheeld_SOURCES = \
	%D%/cartwheeld.c \
	%D%/config_draft.c %D%/config_draft.h \
	%D%/default_config.c %D%/default_config.h \
	%D%/exit_status.h \
	%D%/first_bytes.c %D%/first_bytes.h \
	%D%/folder_export.c %D%/folder_export.h \
	%D%/greeting.c %D%/greeting.h \
	%D%/input_budget.c %D%/input_budget.h \
	%D%/join_option.c %D%/join_option.h \
	%D%/listen_option.c %D%/listen_option.h \
	%D%/member_query.c %D%/member_query.h \
	%D%/secure_option.c %D%/secure_option.h \
	%D%/shard_backup.c %D%/shard_backup.h \
	%D%/shard_folders.c %D%/shard_folders.h \
	%D%/shard_process.c %D%/shard_process.h \
	%D%/stray_log.c %D%/stray_log.h \
	%D%/supervisor.c %D%/supervisor.h \
	%D%/zmtp_scanner.c %D%/zmtp_scanner.h \
	tools/cli/connect.c tools/cli/connect.h \
	tools/cli/contact.c tools/cli/contact.h \
	tools/cli/interrupt.c tools/cli/interrupt.h \
	tools/common/archive.c tools/common/archive.h \
	tools/common/atomic_file.c tools/common/atomic_file.h \
	tools/common/descriptors.c tools/common/descriptors.h \
	tools/common/host_address.c tools/common/host_address.h \
	tools/common/init_process.c tools/common/init_process.h \
	tools/common/secret_places.c tools/common/secret_places.h
if SYSCALL_SHIM
cartwheeld_SOURCES += %D%/syscall_shim.c
endif
cartwheeld_LDADD = libclient.a $(node_libraries) $(SODIUM_LIBS)
cartwheeld_CFLAGS = $(AM_CFLAGS)
cartwheeld_LINK = $(CCLD) $(cartwheeld_CFLAGS) $(CFLAGS) $(AM_LDFLAGS) $(LDFLAGS) -o $@
if LTO
# The libraries' sources are compiled again, so the linker takes nothing from the libraries.
cartwheeld_SOURCES += $(libactors_a_SOURCES) $(libcore_a_SOURCES) $(libstore_a_SOURCES) \
	$(libresolver_a_SOURCES) $(libmessages_a_SOURCES)
cartwheeld_CFLAGS += $(LTO_CFLAGS)
lto_option = --enable-lto
else
lto_option = --disable-lto
endif
# The node's objects have the same names with both options. This file makes a change compile them again.
CLEANFILES += %D%/stamp--*-lto
$(cartwheeld_OBJECTS): %D%/stamp$(lto_option)
%D%/stamp$(lto_option):
	@$(MKDIR_P) %D% && rm -f %D%/stamp--*-lto && touch $@
