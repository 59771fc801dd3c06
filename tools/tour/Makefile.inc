##  Makefile.inc - the program behind `cartwheel tour`

noinst_PROGRAMS = tour
tour_SOURCES = \
	%D%/cart.c %D%/cart.h \
	%D%/cluster.c %D%/cluster.h \
	%D%/folder.c %D%/folder.h \
	%D%/load.c %D%/load.h \
	%D%/main.c \
	%D%/node.c %D%/node.h \
	%D%/records.c %D%/records.h \
	%D%/steps.c %D%/steps.h \
	%D%/tasks.c %D%/tasks.h \
	%D%/tour.c %D%/tour.h \
	tools/descriptors.c tools/descriptors.h \
	tools/print.c tools/print.h \
	tools/progress_bar.c tools/progress_bar.h \
	tools/utf8.c tools/utf8.h
# The tour's latencies go into the node's own histogram.
tour_LDADD = libcore.a libstore.a $(client_libraries) $(DB_LIBS)
EXTRA_DIST += %D%/README.md

# `cartwheel tour` runs it.
install-tour: tour
	$(MKDIR_P) '$(DESTDIR)$(bindir)'
	$(INSTALL_PROGRAM) tour '$(DESTDIR)$(bindir)/cartwheel-tour'
uninstall-tour:
	rm -f '$(DESTDIR)$(bindir)/cartwheel-tour'
.PHONY: install-tour uninstall-tour
