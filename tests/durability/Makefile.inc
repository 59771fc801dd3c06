##  Makefile.inc - acknowledged writes survive each kind of crash

test_programs += %D%/fail_points %D%/kill_store %D%/wound
# The node itself, which dies at a message.
%C%_fail_points_SOURCES = %D%/fail_points.c $(cartwheeld_SOURCES)
%C%_fail_points_LDADD = $(cartwheeld_LDADD)
%C%_fail_points_LDFLAGS = -Wl,--wrap=transport_send -Wl,--wrap=transport_next
%C%_kill_store_SOURCES = %D%/kill_store.c tests/store/pauses.c
%C%_kill_store_LDADD = $(node_libraries)
%C%_wound_LDADD = $(node_libraries)

check_DATA = %D%/powercut.so %D%/faildisk.so
CLEANFILES += $(check_DATA)
EXTRA_DIST += %D%/powercut.c %D%/faildisk.c \
	%D%/run_store.py
%D%/powercut.so: $(srcdir)/%D%/powercut.c
	@$(MKDIR_P) %D%
	$(preloaded) $(srcdir)/%D%/powercut.c -ldl -lpthread
%D%/faildisk.so: $(srcdir)/%D%/faildisk.c
	@$(MKDIR_P) %D%
	$(preloaded) $(srcdir)/%D%/faildisk.c -ldl

# The store alone, killed and cut off from its disk at random moments.
ROUNDS = 50
suite.store = $(watch) $(PYTHON3) $(srcdir)/%D%/run_store.py $(abs_builddir)/%D%/kill_store$(EXEEXT) \
	$(abs_builddir)/%D%/powercut.so $(ROUNDS)
suite.store.needs = %D%/kill_store$(EXEEXT) %D%/powercut.so
