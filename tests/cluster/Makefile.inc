##  Makefile.inc - tests with real nodes

cluster_tests = \
	%D%/test_applications.py \
	%D%/test_backup.py \
	%D%/test_bench.py \
	%D%/test_check.py \
	%D%/test_checkers.py \
	%D%/test_cli.py \
	%D%/test_cli_cluster.py \
	%D%/test_cli_load.py \
	%D%/test_client_changes.py \
	%D%/test_clients.py \
	%D%/test_clocks.py \
	%D%/test_decided.py \
	%D%/test_cluster.py \
	%D%/test_cold.py \
	%D%/test_conditional.py \
	%D%/test_conditional_faults.py \
	%D%/test_containers.py \
	%D%/test_contract.py \
	%D%/test_counts.py \
	%D%/test_crash_damage.py \
	%D%/test_curve.py \
	%D%/test_damage.py \
	%D%/test_damaged_records.py \
	%D%/test_direct.py \
	%D%/test_discovery.py \
	%D%/test_disk.py \
	%D%/test_doc_client.py \
	%D%/test_example_races.py \
	%D%/test_expiry.py \
	%D%/test_export_clocks.py \
	%D%/test_exports.py \
	%D%/test_faildisk.py \
	%D%/test_failures.py \
	%D%/test_fields.py \
	%D%/test_first_hour.py \
	%D%/test_fold.py \
	%D%/test_folder.py \
	%D%/test_follow.py \
	%D%/test_follow_faults.py \
	%D%/test_formats.py \
	%D%/test_founding.py \
	%D%/test_guides.py \
	%D%/test_health.py \
	%D%/test_hostile.py \
	%D%/test_http.py \
	%D%/test_http_input.py \
	%D%/test_http_tls.py \
	%D%/test_identity.py \
	%D%/test_import.py \
	%D%/test_import_model.py \
	%D%/test_install.py \
	%D%/test_key_end.py \
	%D%/test_join.py \
	%D%/test_key_commands.py \
	%D%/test_kill.py \
	%D%/test_kill_all.py \
	%D%/test_large.py \
	%D%/test_last_release.py \
	%D%/test_last_write_wins.py \
	%D%/test_lasting.py \
	%D%/test_late_writes.py \
	%D%/test_monitor.py \
	%D%/test_move_crashes.py \
	%D%/test_moves.py \
	%D%/test_names.py \
	%D%/test_node_client.py \
	%D%/test_outcomes.py \
	%D%/test_overload.py \
	%D%/test_owners.py \
	%D%/test_package.py \
	%D%/test_plan.py \
	%D%/test_powercut.py \
	%D%/test_purge.py \
	%D%/test_python.py \
	%D%/test_quorum.py \
	%D%/test_recipes.py \
	%D%/test_redis_conditions.py \
	%D%/test_redis_gateway.py \
	%D%/test_redis_import.py \
	%D%/test_redis_races.py \
	%D%/test_redis_replies.py \
	%D%/test_redis_scripts.py \
	%D%/test_redis_shortcuts.py \
	%D%/test_region_clients.py \
	%D%/test_region_tools.py \
	%D%/test_remove.py \
	%D%/test_replicas.py \
	%D%/test_resends.py \
	%D%/test_restore_model.py \
	%D%/test_round_trip.py \
	%D%/test_salvage.py \
	%D%/test_script.py \
	%D%/test_scrub.py \
	%D%/test_secret.py \
	%D%/test_servers.py \
	%D%/test_service.py \
	%D%/test_setup.py \
	%D%/test_shell.py \
	%D%/test_shim.py \
	%D%/test_simulate.py \
	%D%/test_standins.py \
	%D%/test_start.py \
	%D%/test_summary.py \
	%D%/test_systemd.py \
	%D%/test_text_formats.py \
	%D%/test_texts.py \
	%D%/test_timeline.py \
	%D%/test_tour.py \
	%D%/test_users.py \
	%D%/test_vanished.py \
	%D%/test_versions.py \
	%D%/test_ways.py \
	%D%/test_web.py \
	%D%/test_web_operate.py \
	%D%/test_wide_keys.py \
	%D%/test_wipe.py \
	%D%/test_words.py
EXTRA_DIST += $(cluster_tests) %D%/recipes %D%/words \
	%D%/breaker.py \
	%D%/bundles.py \
	%D%/callers.py \
	%D%/certificates.py \
	%D%/clock_shift.py \
	%D%/cluster.py \
	%D%/commands.py \
	%D%/data_folders.py \
	%D%/direct_caller.py \
	%D%/disk.py \
	%D%/export_files.py \
	%D%/fakes.py \
	%D%/following.py \
	%D%/harness.py \
	%D%/homes.py \
	%D%/hostile.py \
	%D%/http_gateway.py \
	%D%/key_changes.py \
	%D%/key_states.py \
	%D%/load.py \
	%D%/machine.py \
	%D%/name_server.py \
	%D%/network.py \
	%D%/outcomes.py \
	%D%/pages.py \
	%D%/processors.py \
	%D%/real_redis.py \
	%D%/redis_commands.py \
	%D%/redis_gateway.py \
	%D%/reference.py \
	%D%/releases.py \
	%D%/samples.py \
	%D%/secure.py \
	%D%/sources.py \
	%D%/subscriber.py \
	%D%/ways.py \
	%D%/web_gateway.py \
	%D%/writers.py

# Real processes on loopback.
check-cluster: all test-programs last-release
	@set -e; for test in $(cluster_tests); do \
	    echo "== $$test"; $(watch) $(PYTHON3) $(srcdir)/$$test; \
	done

# The recorded help texts and messages. WRITE=1 records them anew.
check-words: all
	@$(watch) $(PYTHON3) -B $(srcdir)/%D%/test_words.py
.PHONY: check-words

# Three nodes for as long under few keys that have most requests and values of up to a megabyte,
# started again in turn: nothing grows.
soak-load: all
	LASTING_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3) $(srcdir)/%D%/test_lasting.py

# Programs in all languages that have a client, for as long, while nodes, disks and connections fail
# in turn.
soak-clients: all tests/client/shop$(EXEEXT)
	APPLICATIONS_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3) $(srcdir)/%D%/test_applications.py

# Random operations through all ways in, with new seeds for as long.
soak-ways: all tests/client/caller$(EXEEXT)
	WAYS_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3) $(srcdir)/%D%/test_ways.py

# Random commands to the gateway and to Redis, likewise.
soak-redis: all
	REPLIES_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3) $(srcdir)/%D%/test_redis_replies.py
	REPLIES_SECONDS='$(SOAK_SECONDS)' $(watch) $(PYTHON3) $(srcdir)/%D%/test_redis_scripts.py
.PHONY: check-cluster soak-clients soak-load soak-redis soak-ways
