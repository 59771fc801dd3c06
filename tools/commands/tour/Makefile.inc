##  Makefile.inc - the program behind `cartwheel tour`

libtools_a_SOURCES += %D%/cmd_tour.c

noinst_PROGRAMS = tour
tour_SOURCES = \
	%D%/cart_demo.c %D%/cart_demo.h \
	%D%/cartwheel_tour.c \
	%D%/load.c %D%/load.h \
	%D%/local_cluster.c %D%/local_cluster.h \
	%D%/node_process.c %D%/node_process.h \
	%D%/package_index.c %D%/package_index.h \
	%D%/steps.c %D%/steps.h \
	%D%/tasks.c %D%/tasks.h \
	%D%/tour.c %D%/tour.h \
	tools/common/descriptors.c tools/common/descriptors.h \
	tools/common/print.c tools/common/print.h \
	tools/common/progress_bar.c tools/common/progress_bar.h
# The tour's latencies go into the node's own histogram.
tour_LDADD = libcore.a libstore.a $(client_libraries)
EXTRA_DIST += %D%/README.md

# `cartwheel tour` runs it.
install-tour: tour
	$(MKDIR_P) '$(DESTDIR)$(bindir)'
	$(INSTALL_PROGRAM) tour '$(DESTDIR)$(bindir)/cartwheel-tour'
uninstall-tour:
	rm -f '$(DESTDIR)$(bindir)/cartwheel-tour'
.PHONY: install-tour uninstall-tour
