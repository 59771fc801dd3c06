##  Makefile.inc - tests with real nodes. tests/list finds them, here and in the other folders.

EXTRA_DIST += \
	%D%/advice.md \
	%D%/check_advice.py \
	%D%/lib/advised.py \
	%D%/lib/breaker.py \
	%D%/lib/bundles.py \
	%D%/lib/callers.py \
	%D%/lib/certificates.py \
	%D%/lib/clock_shift.py \
	%D%/lib/cluster.py \
	%D%/lib/command_case.py \
	%D%/lib/commands.py \
	%D%/lib/compressed.py \
	%D%/lib/data_folders.py \
	%D%/lib/direct_caller.py \
	%D%/lib/disk.py \
	%D%/lib/documents.py \
	%D%/lib/example_programs.py \
	%D%/lib/export_files.py \
	%D%/lib/failover_rig.py \
	%D%/lib/failover_ways.py \
	%D%/lib/fakes.py \
	%D%/lib/following.py \
	%D%/lib/harness.py \
	%D%/lib/homes.py \
	%D%/lib/hostile.py \
	%D%/lib/http_gateway.py \
	%D%/lib/installed.py \
	%D%/lib/key_changes.py \
	%D%/lib/key_states.py \
	%D%/lib/load.py \
	%D%/lib/machine.py \
	%D%/lib/meter.py \
	%D%/lib/name_server.py \
	%D%/lib/network.py \
	%D%/lib/node_packages.py \
	%D%/lib/outcomes.py \
	%D%/lib/pages.py \
	%D%/lib/powercut.py \
	%D%/lib/processors.py \
	%D%/lib/real_redis.py \
	%D%/lib/redis_commands.py \
	%D%/lib/redis_gateway.py \
	%D%/lib/reference.py \
	%D%/lib/relay.py \
	%D%/lib/releases.py \
	%D%/lib/samples.py \
	%D%/lib/secure.py \
	%D%/lib/sequences.py \
	%D%/lib/services.py \
	%D%/lib/sharded.py \
	%D%/lib/sources.py \
	%D%/lib/subscriber.py \
	%D%/lib/terminal.py \
	%D%/lib/ways.py \
	%D%/lib/web_gateway.py \
	%D%/lib/writers.py

# Real processes on loopback.
suite.cluster = set -e; for test in $$($(list_tests) nodes); do \
	    echo "== $$test"; $(watch) $(PYTHON3) $(srcdir)/$$test; \
	done
suite.cluster.needs = all test-programs last-release

# Follows the advice of `status` and the log.
suite.advice = $(watch) $(PYTHON3) $(srcdir)/%D%/check_advice.py
suite.advice.needs = all tests/durability/wound

# The recorded help texts and messages. WRITE=1 records them anew.
suite.words = $(watch) $(PYTHON3) -B $(srcdir)/tests/tools/test_words.py

# Tests with real nodes have a fixed seed. The soaks give them new ones, unless SEED is set.
new_seed = SEED="$${SEED:-random}"

# Repeats each test that draws a seed, or those of SOAK_TESTS, until the time is over or one fails.
SOAK_TESTS = $$(cd $(srcdir) && grep -l draw_seed $$(bash tests/list nodes))
soak.seeds = set -e; end=$$(($$(date +%s) + $(SOAK_SECONDS))); while [ $$(date +%s) -lt $$end ]; do \
	    for test in $(SOAK_TESTS); do \
	        echo "== $$test"; $(new_seed) $(watch) $(PYTHON3) $(srcdir)/$$test; \
	    done; \
	done
soak.seeds.needs = $(suite.cluster.needs)

# Three nodes for as long under few keys that have most requests and values of up to a megabyte,
# started again in turn: nothing grows.
soak.load = $(new_seed) LASTING_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3) $(srcdir)/%D%/test_lasting.py

# Programs in all languages that have a client, for as long, while nodes, disks and connections fail
# in turn.
soak.clients = $(new_seed) APPLICATIONS_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3) $(srcdir)/tests/client/test_applications.py
soak.clients.needs = all tests/client/shop$(EXEEXT)

# Random operations through all ways in, with new seeds for as long.
soak.ways = WAYS_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3) $(srcdir)/tests/tools/test_ways.py
soak.ways.needs = all tests/client/caller$(EXEEXT)

# Random requests to this version and to the last release, likewise.
soak.answers = $(new_seed) ANSWERS_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3) $(srcdir)/%D%/test_same_answers.py
soak.answers.needs = all last-release

# Random commands and scripts to the gateway and to Redis, likewise.
soak_replies = $(new_seed) REPLIES_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3)
soak.redis = $(soak_replies) $(srcdir)/tests/tools/gateways/redis/test_replies.py && \
	$(soak_replies) $(srcdir)/tests/tools/gateways/redis/test_scripts.py
