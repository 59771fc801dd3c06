##  Makefile.inc - benchmarks: README.md and docs/benchmarks.md

test_programs += %D%/bench
%C%_bench_SOURCES = \
	%D%/bare.c %D%/bare.h \
	%D%/bench.c \
	%D%/budgets.c %D%/budgets.h \
	%D%/drive.c %D%/drive.h \
	%D%/keeper.c %D%/keeper.h \
	%D%/loads.c %D%/loads.h \
	%D%/medians.c %D%/medians.h \
	%D%/peers.c %D%/peers.h \
	%D%/places.c %D%/places.h \
	%D%/probes.c %D%/probes.h \
	%D%/protocol.h \
	%D%/protocol_etcd.c \
	%D%/protocol_node.c \
	%D%/protocol_text.c \
	%D%/report.c %D%/report.h \
	%D%/run.c %D%/run.h \
	%D%/servers.c %D%/servers.h \
	%D%/shopper.c %D%/shopper.h \
	%D%/stream.c %D%/stream.h \
	%D%/usage.c %D%/usage.h
%C%_bench_LDADD = libclient.a $(node_libraries) $(SODIUM_LIBS) $(JANSSON_LIBS) -lm
EXTRA_PROGRAMS += %D%/gossip %D%/pump
%C%_gossip_SOURCES = %D%/gossip.c %D%/crowd.c %D%/crowd.h
%C%_gossip_LDADD = libsimulator.a libcore.a libmessages.a $(SODIUM_LIBS) $(MSGPACK_LIBS) $(XXHASH_LIBS)
EXTRA_PROGRAMS += %D%/idle
%C%_idle_SOURCES = %D%/census.c %D%/census.h %D%/idle.c
%C%_idle_LDADD = libsimulator.a $(node_libraries)
CLEANFILES += %D%/idle$(EXEEXT)
%C%_pump_LDADD = $(node_libraries)
EXTRA_PROGRAMS += %D%/client_load
%C%_client_load_LDADD = $(client_libraries)
CLEANFILES += %D%/client_load$(EXEEXT) %D%/client_before$(EXEEXT)
EXTRA_PROGRAMS += %D%/churn_load
%C%_churn_load_SOURCES = %D%/churn_load.c %D%/stream.c %D%/stream.h
%C%_churn_load_LDADD = libmessages.a
CLEANFILES += %D%/churn_load$(EXEEXT) bench-churn.json bench-churn-before.json bench-churn.svg
EXTRA_PROGRAMS += %D%/stalls
CLEANFILES += %D%/stalls$(EXEEXT)
EXTRA_PROGRAMS += %D%/space
%C%_space_LDADD = $(node_libraries)
CLEANFILES += %D%/space$(EXEEXT)
EXTRA_PROGRAMS += %D%/slow_disk
CLEANFILES += %D%/slow_disk$(EXEEXT) %D%/clock_shift.so
EXTRA_DIST += \
	%D%/README.md \
	%D%/antientropy.py \
	%D%/churn.py \
	%D%/churn_cost.py \
	%D%/churn_plot.py \
	%D%/churn_rig.py \
	%D%/client.py \
	%D%/clock_shift.c \
	%D%/redis_cost.py \
	%D%/redis_move.py \
	%D%/region_locks.py \
	%D%/copies.c \
	%D%/disturbance.py \
	%D%/extents.py \
	%D%/fields.py \
	%D%/follow.py \
	%D%/instructions.py \
	%D%/large.py \
	%D%/large_rig.py \
	%D%/large_table.py \
	%D%/link.py \
	%D%/moves.py \
	%D%/overload.py \
	%D%/owners.py \
	%D%/plots.py \
	%D%/pump.py \
	%D%/scale.py \
	%D%/shop.py \
	%D%/sizes.py \
	%D%/slow.c
CLEANFILES += bench.json bench.svg bench-peers.json bench-peers.svg %D%/copies.so %D%/slow.so \
	%D%/gossip$(EXEEXT) %D%/pump$(EXEEXT)

%D%/clock_shift.so: $(srcdir)/%D%/clock_shift.c
	@$(MKDIR_P) %D%
	$(preloaded) $(srcdir)/%D%/clock_shift.c
%D%/copies.so: $(srcdir)/%D%/copies.c
	@$(MKDIR_P) %D%
	$(preloaded) -fno-builtin $(srcdir)/%D%/copies.c -ldl -lpthread
%D%/slow.so: $(srcdir)/%D%/slow.c
	@$(MKDIR_P) %D%
	$(preloaded) $(srcdir)/%D%/slow.c -ldl

BENCH_ROUNDS = 5
BENCH_SECONDS = 1
BENCH_LOADS =
BENCH_BEFORE =
bench = %D%/bench$(EXEEXT) --rounds $(BENCH_ROUNDS) --seconds $(BENCH_SECONDS) --before '$(BENCH_BEFORE)'

# The cost of Cartwheel compared with its parts. BENCH_LOADS='^one: get' selects loads by name.
# BENCH_BEFORE=PROGRAM also runs them on another cartwheeld, in turn.
# bench-peers runs beside the stores that `tools/install peers` installs.
bench bench-peers: all %D%/bench$(EXEEXT)
	$(bench) --only '$(BENCH_LOADS)' --json $@.json $(abs_builddir)/cartwheeld $$(test $@ = bench && echo loads || echo peers)
	$(PYTHON3) -B $(srcdir)/%D%/plots.py $@.svg $@.json
	@echo 'all figures are in $(abs_builddir)/$@.json, plots in $@.svg'

# The table and the plot that open docs/benchmarks.md. WRITE=1 puts them there.
CLEANFILES += bench-shop.json bench-shop.svg
bench-shop: BENCH_ROUNDS = 3
bench-shop: all %D%/bench$(EXEEXT)
	$(bench) --before '' --json $@.json $(abs_builddir)/cartwheeld shop
	$(environment) $(PYTHON3) -B $(srcdir)/%D%/shop.py $@.json
.PHONY: bench-shop

# Each budget and whether it is met, as a table in Markdown. BENCH_KEYS and BENCH_OPERATIONS are
# 10000000 in the full size.
BENCH_BUDGETS =
BENCH_KEYS = 1000000
BENCH_OPERATIONS = 1000000
bench-budgets: all %D%/bench$(EXEEXT) %D%/copies.so
	$(bench) --only '$(BENCH_BUDGETS)' --keys $(BENCH_KEYS) --many $(BENCH_OPERATIONS) $(abs_builddir)/cartwheeld budgets

# What the shim gains. The rows "before" are this build with CARTWHEEL_SHIM=off.
CLEANFILES += %D%/without_shim
bench-shim: all %D%/bench$(EXEEXT)
	printf '#!/bin/sh\nCARTWHEEL_SHIM=off exec "%s" "$$@"\n' '$(abs_builddir)/cartwheeld' >%D%/without_shim
	chmod +x %D%/without_shim
	%D%/bench$(EXEEXT) --rounds $(BENCH_ROUNDS) --seconds $(BENCH_SECONDS) --before %D%/without_shim \
		--only '^(one|three): (get|put), (1 client|64 clients)$$' $(abs_builddir)/cartwheeld loads
.PHONY: bench-shim

# System calls for each request. Takes a few seconds.
bench-calls: all %D%/bench$(EXEEXT)
	%D%/bench$(EXEEXT) --rounds 1 --seconds 0.3 --before '$(BENCH_BEFORE)' \
		--only '^(one|three): (get|put), (1|64) client' $(abs_builddir)/cartwheeld loads

# Disk, bytes written and CPU time of the store alone, by the size of a value. The cache and the log
# between two checkpoints are in MiB, and begin with a node's defaults.
BENCH_SPACE_KEYS = 50000
BENCH_CACHE = 64
BENCH_LOG = 48
BENCH_PAGE = 4096
BENCH_KEY_BYTES = 10
BENCH_VALUES = 100 500 560 700 900 1000 1200 1500 1600 1800
bench-space: %D%/space$(EXEEXT)
	%D%/space$(EXEEXT) $(BENCH_SPACE_KEYS) $(BENCH_CACHE) $(BENCH_LOG) $(BENCH_PAGE) \
		$(BENCH_KEY_BYTES) $(BENCH_VALUES)
.PHONY: bench-space

# Latency through any node and straight to a home (Dynamo 6.4), and the cost of requests by the size
# of their values. A load ends after BENCH_REQUESTS at the latest.
BENCH_REQUESTS = 20000
loads_of_coordination = ^five( direct)?: (get|put), [14] client
loads_of_states = , 1 x 16
bench-coordination bench-states: all %D%/bench$(EXEEXT)
	$(bench) --only '$(loads_of_$(@:bench-%=%))' --operations $(BENCH_REQUESTS) $(abs_builddir)/cartwheeld loads
.PHONY: bench-states

# CPU time of the C client for a get. BENCH_LIBRARY=FILE compares it with another libcartwheel.a.
BENCH_LIBRARY =
bench-client: all %D%/client_load$(EXEEXT)
	test -z '$(BENCH_LIBRARY)' || $(CC) $(CFLAGS) -o %D%/client_before$(EXEEXT) \
		%D%/client_load.$(OBJEXT) '$(BENCH_LIBRARY)' $(client_libraries:%.a=)
	$(environment) $(PYTHON3) -B $(srcdir)/%D%/client.py \
		%D%/client_load$(EXEEXT) $$(test -z '$(BENCH_LIBRARY)' || echo %D%/client_before$(EXEEXT))
.PHONY: bench-client

# Redis gateways: on three nodes and on twelve, nine with one list of nodes, and four on one hot key.
bench-owners bench-spread bench-contention: all
	$(environment) BENCH_BEFORE='$(BENCH_BEFORE)' $(PYTHON3) -B $(srcdir)/%D%/owners.py $(@:bench-%=%)
.PHONY: bench-owners bench-spread bench-contention

# The cost of finding a few differences, and the effect of background work and overload on reads.
# The scripts explain KEYS and SECONDS.
bench-antientropy bench-disturbance bench-overload: all %D%/pump$(EXEEXT) %D%/slow.so \
		%D%/stalls$(EXEEXT)
	$(environment) $(PYTHON3) $(srcdir)/%D%/$(@:bench-%=%).py

# A node with far more data than memory, beside fio and RocksDB (`tools/install large`). Needs root.
# large.py explains KEYS, SIZE, LATENCY, MEMORY, CACHE, SECONDS and PHASES.
bench-large: all %D%/pump$(EXEEXT) %D%/slow_disk$(EXEEXT) %D%/clock_shift.so
	$(environment) BENCH_BEFORE='$(BENCH_BEFORE)' \
		$(PYTHON3) -B $(srcdir)/%D%/large.py
.PHONY: bench-large

# One field of 1,000 beside one value of the same bytes.
bench-fields: all
	$(environment) $(PYTHON3) $(srcdir)/%D%/fields.py

# The cost of a continuous backup.
bench-follow: all
	$(environment) $(PYTHON3) $(srcdir)/%D%/follow.py $(PARTS)

# The Redis gateway's commands as ratios to BENCH_BEFORE, another cartwheeld with its cartwheel
# beside it. Takes about three minutes.
bench-redis-cost: all
	$(environment) $(PYTHON3) -B $(srcdir)/%D%/redis_cost.py . $$(test -z '$(BENCH_BEFORE)' || dirname '$(BENCH_BEFORE)')
.PHONY: bench-redis-cost

# A live move of KEYS keys from Redis and back. A million take some minutes.
bench-redis-move: all
	$(environment) $(PYTHON3) -B $(srcdir)/%D%/redis_move.py $${KEYS:-100000}
.PHONY: bench-redis-move

# The instructions of a get and a put, also with tokens. Needs valgrind. instructions.py explains
# LOADS, REQUESTS and PROFILES.
bench-instructions: all
	$(environment) BENCH_BEFORE='$(BENCH_BEFORE)' $(PYTHON3) -B $(srcdir)/%D%/instructions.py
.PHONY: bench-instructions

# The cost of membership with up to 1,000 nodes, on virtual time. Takes minutes. BENCH_SIZE='100
# 1024' measures one size.
bench-gossip: %D%/gossip$(EXEEXT)
	%D%/gossip$(EXEEXT) $(BENCH_SIZE)

# The messages of whole idle nodes in the simulator, up to 1,000. Takes minutes. BENCH_IDLE='100 600'
# measures one size, with that repair/interval.
bench-idle: %D%/idle$(EXEEXT)
	%D%/idle$(EXEEXT) $(BENCH_IDLE)
.PHONY: bench-idle

# Conditional writes in regions: their pause after a cut, and their cost beside the last release.
bench-region-locks: all optimized-last
	$(environment) CARTWHEEL_OLD='$(abs_builddir)/optimized-last/cartwheeld' $(PYTHON3) -B $(srcdir)/%D%/region_locks.py
.PHONY: bench-region-locks

# Each of these runs the script of its name, whose header explains it and its variables.
bench_scripts = bench-churn bench-churn-cost bench-extents bench-link bench-moves bench-scale bench-sizes
$(bench_scripts): all
	$(environment) BENCH_BEFORE='$(BENCH_BEFORE)' $(PYTHON3) -B $(srcdir)/%D%/$$(echo $(@:bench-%=%) | tr - _).py
bench-churn bench-churn-cost: %D%/churn_load$(EXEEXT) %D%/clock_shift.so
bench-sizes: %D%/churn_load$(EXEEXT) %D%/pump$(EXEEXT)
.PHONY: $(bench_scripts) bench bench-antientropy bench-budgets bench-calls bench-coordination bench-disturbance bench-fields bench-follow bench-gossip bench-overload bench-peers
