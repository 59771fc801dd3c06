##  Makefile.inc - the simulator as a program, and the mistakes that it has to find

# The stories, and all that they add to simulator/.
check_LIBRARIES += libstories.a
libstories_a_SOURCES =

# It runs the code of the Redis gateway too.
if GATEWAYS
test_programs += %D%/sim
endif
%C%_sim_SOURCES = \
	%D%/main.c \
	%D%/runner.c %D%/runner.h \
	%D%/search.c %D%/search.h
%C%_sim_CPPFLAGS = $(AM_CPPFLAGS) -DKNOWN_FAILURES='"$(abs_srcdir)/tests/known-failures"'
%C%_sim_LDADD = libstories.a libsimulator.a $(tools_libraries) $(node_libraries)
EXTRA_DIST += %D%/broken \
	%D%/README.md \
	%D%/broken.sh \
	%D%/exemptions.sh \
	%D%/seeds.txt

SEEDS = 50
TWICE = 1
KEPT = $(srcdir)/%D%/seeds.txt
# Runs the seeds in the file KEPT, then seeds 1 to SEEDS. One seed in TWICE runs twice, and must
# give the same trace.
sim: %D%/sim$(EXEEXT)
	$(watch) %D%/sim$(EXEEXT) --seeds $(SEEDS) --kept $(KEPT) --twice $(TWICE)

# New seeds on all cores, from SOAK_FIRST on. By default that is random.
search_command = $(watch) %D%/sim$(EXEEXT) --search --keep-going \
	--first "$${SOAK_FIRST:-$$(od -An -N4 -tu4 /dev/urandom | tr -d ' ')000}"
SEARCH_SEEDS = 10000
# About one seed in twenty has a larger load.
SEARCH_LOAD = 500000
search: %D%/sim$(EXEEXT)
	@$(search_command) --seeds $(SEARCH_SEEDS) --max-load $(SEARCH_LOAD) --twice 30

# The same for SOAK_SECONDS, with the whole load of each seed.
soak.sim = $(search_command) --for $(SOAK_SECONDS) --twice 10 $${SOAK_OPS:+--ops "$$SOAK_OPS"}
soak.sim.needs = %D%/sim$(EXEEXT)

# The same, and then long runs of real processes.
soak.all = $(soak.sim) && \
	echo "== ten minutes of the torture" && \
	TORTURE_SECONDS=600 TORTURE_SEED="$${TORTURE_SEED:-random}" $(torture_command) && \
	echo "== each step of a slot's move, with a death of the giver or the taker" && \
	RUNS=0 $(watch) $(PYTHON3) $(srcdir)/tests/cluster/test_move_crashes.py && \
	echo "== a million puts and deletes of 10,000 keys" && \
	CHURN=50 $(watch) $(PYTHON3) $(srcdir)/tests/cluster/test_purge.py Purge.test_nothing_grows && \
	echo "== 3, 5, 8 and 4 nodes with 500,000 keys" && \
	KEYS=500000 MOVE_SECONDS=900 $(watch) $(PYTHON3) $(srcdir)/tests/cluster/test_moves.py Moves.test_grow_and_shrink
soak.all.needs = $(soak.sim.needs) $(soak.torture.needs) tests/durability/fail_points$(EXEEXT)

# Each deliberate mistake in broken/ must be caught by the checker that it names; BROKEN: those
# alone.
broken.sim = CC='$(CC) $(DIALECT) $(INSTRUMENT)' WHOLE='$(%C%_sim_OBJECTS) $(filter %.a,$(%C%_sim_LDADD))' \
	INCLUDES='$(filter-out -I$(top_srcdir),$(AM_CPPFLAGS))' \
	LIBS='$(filter-out %.a,$(%C%_sim_LDADD)) -lm -lpthread' $(SHELL_FOR_TESTS) $(srcdir)/%D%/broken.sh $(BROKEN)
broken.sim.needs = %D%/sim$(EXEEXT)
.PHONY: search sim

include %D%/checkers/Makefile.inc
include %D%/gateways/Makefile.inc
include %D%/stories/Makefile.inc
include %D%/workloads/Makefile.inc
