##  Makefile.inc - the tests of tools/, and the mistakes that those of imports have to find

tools_test_libraries = $(tools_libraries) $(criterion_libraries)
EXTRA_DIST += %D%/answers.h \
	%D%/broken \
	%D%/broken.sh \
	%D%/cases.h \
	%D%/command_line.h \
	%D%/words

# The tests of imports, backups and batches must catch each deliberate mistake in broken/; BROKEN: those alone.
broken.import = $(environment) COMPILE='$(CC) $(INSTRUMENT) $(DIALECT) -D_GNU_SOURCE $(MSGPACK_CFLAGS) $(LUA_CFLAGS)' \
	COMMAND='$(cartwheel_OBJECTS) $(cartwheel_LDADD) $(LIBS)' \
	BACKUP='$(tests_tools_backup_unit_OBJECTS) $(tools_test_libraries) $(LIBS)' \
	GATEWAY='$(tests_tools_gateways_redis_unit_LDFLAGS) $(tests_tools_gateways_redis_unit_OBJECTS) $(tools_test_libraries) $(LIBS)' \
	KEY='$(tests_core_key_unit_OBJECTS) $(LDADD) $(LIBS)' \
	REPLICA='$(tests_actors_replica_unit_OBJECTS) $(LDADD) $(LIBS)' \
	$(SHELL_FOR_TESTS) $(srcdir)/%D%/broken.sh $(BROKEN)
broken.import.needs = cartwheel$(EXEEXT) cartwheeld$(EXEEXT) %D%/backup/unit$(EXEEXT) %D%/gateways/redis/unit$(EXEEXT) \
	tests/actors/replica/unit$(EXEEXT) tests/core/key/unit$(EXEEXT)

include %D%/backup/Makefile.inc
include %D%/cli/Makefile.inc
include %D%/commands/admin/Makefile.inc
include %D%/commands/bench/Makefile.inc
include %D%/commands/keys/Makefile.inc
include %D%/commands/simulate/Makefile.inc
include %D%/commands/status/Makefile.inc
include %D%/commands/tour/Makefile.inc
include %D%/common/Makefile.inc
include %D%/daemon/Makefile.inc
if GATEWAYS
include %D%/gateways/http/Makefile.inc
include %D%/gateways/redis/Makefile.inc
include %D%/gateways/shared/Makefile.inc
include %D%/gateways/web/Makefile.inc
endif
