##  Makefile.inc - the programs

bin_PROGRAMS = cartwheeld cartwheel
cartwheeld_SOURCES = \
	%D%/archive.c %D%/archive.h \
	%D%/atomic_file.c %D%/atomic_file.h \
	%D%/cartwheeld.c \
	%D%/default_config.c %D%/default_config.h \
	%D%/descriptors.c %D%/descriptors.h \
	%D%/folder_export.c %D%/folder_export.h
if SYSCALL_SHIM
cartwheeld_SOURCES += %D%/syscall_shim.c
endif
cartwheeld_LDADD = $(node_libraries)
cartwheeld_CFLAGS = $(AM_CFLAGS)
cartwheeld_LINK = $(CCLD) $(cartwheeld_CFLAGS) $(CFLAGS) $(AM_LDFLAGS) $(LDFLAGS) -o $@
if LTO
# The libraries' sources are compiled again, so the linker takes nothing from the libraries.
cartwheeld_SOURCES += $(libactors_a_SOURCES) $(libcore_a_SOURCES) $(libstore_a_SOURCES) \
	$(libresolver_a_SOURCES) $(libmessages_a_SOURCES)
cartwheeld_CFLAGS += $(LTO_CFLAGS)
endif
cartwheel_SOURCES = \
	%D%/archive.c %D%/archive.h \
	%D%/atomic_file.c %D%/atomic_file.h \
	%D%/bench_load.c %D%/bench_load.h \
	%D%/bench_report.c %D%/bench_report.h \
	%D%/bulk_delete.c %D%/bulk_delete.h \
	%D%/cartwheel.c \
	%D%/chart.c %D%/chart.h \
	%D%/cmd_add.c \
	%D%/cmd_backup.c \
	%D%/cmd_bench.c \
	%D%/cmd_compact.c \
	%D%/cmd_delete.c \
	%D%/cmd_export.c \
	%D%/cmd_get.c \
	%D%/cmd_http.c \
	%D%/cmd_import.c \
	%D%/cmd_inspect.c \
	%D%/cmd_join.c \
	%D%/cmd_keygen.c \
	%D%/cmd_keys.c \
	%D%/cmd_leave.c \
	%D%/cmd_monitor.c \
	%D%/cmd_pause.c \
	%D%/cmd_ping.c \
	%D%/cmd_plan.c \
	%D%/cmd_put.c \
	%D%/cmd_remove.c \
	%D%/cmd_ring.c \
	%D%/cmd_shell.c \
	%D%/cmd_simulate.c \
	%D%/cmd_status.c \
	%D%/cmd_timeline.c \
	%D%/cmd_top.c \
	%D%/cmd_tour.c \
	%D%/cmd_web.c \
	%D%/command.h \
	%D%/config_folder.c %D%/config_folder.h \
	%D%/connect.c %D%/connect.h \
	%D%/descriptors.c %D%/descriptors.h \
	%D%/draft.c %D%/draft.h \
	%D%/event.c %D%/event.h \
	%D%/health.c %D%/health.h \
	%D%/http_server.c %D%/http_server.h \
	%D%/import_plan.c %D%/import_plan.h \
	%D%/interrupt.c %D%/interrupt.h \
	%D%/key.c %D%/key.h \
	%D%/key_scan.c %D%/key_scan.h \
	%D%/legacy_availability.c %D%/legacy_availability.h \
	%D%/line_editor.c %D%/line_editor.h \
	%D%/options.c %D%/options.h \
	%D%/pipeline.c %D%/pipeline.h \
	%D%/print.c %D%/print.h \
	%D%/progress_bar.c %D%/progress_bar.h \
	%D%/safety_check.c %D%/safety_check.h \
	%D%/screen.c %D%/screen.h \
	%D%/simulate_report.c %D%/simulate_report.h \
	%D%/stream.c %D%/stream.h \
	%D%/transfer_progress.c %D%/transfer_progress.h \
	%D%/transfer_wait.c %D%/transfer_wait.h \
	%D%/utf8.c %D%/utf8.h \
	%D%/zipf.c %D%/zipf.h
# It uses the node's histogram and random generator; -lm is for the charts.
cartwheel_LDADD = libactors.a libsimulator.a libcore.a libstore.a $(client_libraries) $(MICROHTTPD_LIBS) $(EDIT_LIBS) -lm
nodist_cartwheel_SOURCES =
EXTRA_DIST += \
	%D%/README.md \
	%D%/cluster \
	%D%/completion.bash \
	%D%/install \
	%D%/package \
	%D%/setup

include %D%/http/Makefile.inc
include %D%/text/Makefile.inc
include %D%/tour/Makefile.inc
include %D%/web/Makefile.inc

# The installed name of tools/cluster.
bin_SCRIPTS = cartwheel-cluster
CLEANFILES += cartwheel-cluster cartwheel-cluster.new
cartwheel-cluster: $(srcdir)/%D%/cluster
	$(AM_V_GEN)cp $(srcdir)/%D%/cluster $@.new && chmod +x $@.new && mv -f $@.new $@

# bash-completion looks for a file of the command's name.
completions = $(DESTDIR)$(datadir)/bash-completion/completions
install-completion:
	$(MKDIR_P) '$(completions)'
	$(INSTALL_DATA) $(srcdir)/%D%/completion.bash '$(completions)/cartwheel'
uninstall-completion:
	rm -f '$(completions)/cartwheel'

# A Debian package, from this build.
CLEANFILES += *.deb
package: all
	$(SHELL_FOR_TESTS) $(srcdir)/%D%/package . .
.PHONY: install-completion uninstall-completion package
