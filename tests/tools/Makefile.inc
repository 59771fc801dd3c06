##  Makefile.inc - the unit tests of tools/, and the mistakes that the model of imports has to find

if SYSCALL_SHIM
unit_tests += %D%/unit
endif
%C%_unit_SOURCES = \
	%D%/test_syscall_shim.c \
	tools/daemon/input_budget.c \
	tools/daemon/syscall_shim.c
EXTRA_DIST += %D%/broken \
	%D%/broken.sh

# The tests of imports and backups must catch each deliberate mistake in broken/; BROKEN: those alone.
broken-import: cartwheel$(EXEEXT) cartwheeld$(EXEEXT) tests/follow/unit$(EXEEXT) tests/actors/replica/unit$(EXEEXT)
	$(environment) COMPILE='$(CC) $(INSTRUMENT) -std=c11 -D_GNU_SOURCE $(MSGPACK_CFLAGS)' \
	    COMMAND='$(cartwheel_OBJECTS) $(cartwheel_LDADD) $(LIBS)' \
	    FOLLOW='$(tests_follow_unit_OBJECTS) $(LDADD) $(LIBS)' \
	    REPLICA='$(tests_actors_replica_unit_OBJECTS) $(LDADD) $(LIBS)' \
	    $(SHELL_FOR_TESTS) $(srcdir)/%D%/broken.sh $(BROKEN)
.PHONY: broken-import
