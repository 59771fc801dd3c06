##  Makefile.inc - the programs

bin_PROGRAMS = cartwheeld cartwheel
cartwheel_SOURCES =
# It uses the node's histogram and random generator; -lm is for the charts.
cartwheel_LDADD = libactors.a libsimulator.a libcore.a libstore.a $(client_libraries) $(MICROHTTPD_LIBS) \
	$(EVENT_LIBS) $(OPENSSL_LIBS) $(EDIT_LIBS) -lm
nodist_cartwheel_SOURCES =
EXTRA_DIST += \
	%D%/README.md \
	%D%/cluster \
	%D%/completion.bash \
	%D%/install \
	%D%/package \
	%D%/setup

include %D%/admin/Makefile.inc
include %D%/bench/Makefile.inc
include %D%/cli/Makefile.inc
include %D%/common/Makefile.inc
include %D%/daemon/Makefile.inc
include %D%/export/Makefile.inc
include %D%/follow/Makefile.inc
include %D%/gateway/Makefile.inc
include %D%/http/Makefile.inc
include %D%/keys/Makefile.inc
include %D%/redis/Makefile.inc
include %D%/simulate/Makefile.inc
include %D%/status/Makefile.inc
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
