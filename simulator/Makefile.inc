##  Makefile.inc - the files of simulator/

libsimulator_a_SOURCES += \
	%D%/bottleneck.c %D%/bottleneck.h \
	%D%/burst.c %D%/burst.h \
	%D%/checker_class.c %D%/checker_class.h \
	%D%/clocks.c %D%/clocks.h \
	%D%/cluster_merge.c %D%/cluster_merge.h \
	%D%/cold_reads.c %D%/cold_reads.h \
	%D%/counter_clients.c %D%/counter_clients.h \
	%D%/disk_damage.c %D%/disk_damage.h \
	%D%/disk_faults.c %D%/disk_faults.h \
	%D%/double_removal.c %D%/double_removal.h \
	%D%/duplicate_name.c %D%/duplicate_name.h \
	%D%/event_loop.c \
	%D%/faults.c %D%/faults.h \
	%D%/gateway_link.c %D%/gateway_link.h \
	%D%/gateway_state.h \
	%D%/gateways.c %D%/gateways.h \
	%D%/history.c %D%/history.h \
	%D%/lock_clients.c %D%/lock_clients.h \
	%D%/machine_faults.c %D%/machine_faults.h \
	%D%/names.c %D%/names.h \
	%D%/neighbours.c %D%/neighbours.h \
	%D%/network.c %D%/network.h \
	%D%/node_settings.c %D%/node_settings.h \
	%D%/operator.c %D%/operator.h \
	%D%/queue.c %D%/queue.h \
	%D%/random_clients.c %D%/random_clients.h \
	%D%/redis_burst.c %D%/redis_burst.h \
	%D%/redis_clients.c %D%/redis_clients.h \
	%D%/redis_requests.c %D%/redis_requests.h \
	%D%/region_operator.c %D%/region_operator.h \
	%D%/retreat.c %D%/retreat.h \
	%D%/run.c %D%/run.h \
	%D%/scarcity.c %D%/scarcity.h \
	%D%/scenario.c %D%/scenario.h \
	%D%/scenario_changes.c %D%/scenario_changes.h \
	%D%/scenario_draw.c %D%/scenario_draw.h \
	%D%/scenario_print.c %D%/scenario_print.h \
	%D%/scene.c %D%/scene.h \
	%D%/secret_operator.c %D%/secret_operator.h \
	%D%/service_times.c %D%/service_times.h \
	%D%/settle.c %D%/settle.h \
	%D%/shop_clients.c %D%/shop_clients.h \
	%D%/shop_history.c %D%/shop_history.h \
	%D%/sick_node.c %D%/sick_node.h \
	%D%/side_requests.c %D%/side_requests.h \
	%D%/sim_keys.c %D%/sim_keys.h \
	%D%/sim_node.c %D%/sim_node.h \
	%D%/sim_state.h \
	%D%/split_brain.c %D%/split_brain.h \
	%D%/story_run.c %D%/story_run.h \
	%D%/stub_roles.c %D%/stub_roles.h \
	%D%/trace.c %D%/trace.h \
	%D%/transfer_faults.c %D%/transfer_faults.h \
	%D%/trial.c %D%/trial.h \
	%D%/trial_clients.c %D%/trial_clients.h \
	%D%/turn_clients.c %D%/turn_clients.h \
	%D%/user_operator.c %D%/user_operator.h \
	%D%/workload.c %D%/workload.h \
	%D%/wrong_folders.c %D%/wrong_folders.h
EXTRA_DIST += \
	%D%/README.md

include %D%/checkers/Makefile.inc
