##  Makefile.inc - the files of simulator/

libsimulator_a_SOURCES += \
	%D%/bottleneck.c %D%/bottleneck.h \
	%D%/checker_class.c %D%/checker_class.h \
	%D%/clocks.c %D%/clocks.h \
	%D%/cold_reads.c %D%/cold_reads.h \
	%D%/disk_damage.c %D%/disk_damage.h \
	%D%/disk_faults.c %D%/disk_faults.h \
	%D%/event_loop.c \
	%D%/faults.c %D%/faults.h \
	%D%/history.c %D%/history.h \
	%D%/machine_faults.c %D%/machine_faults.h \
	%D%/names.c %D%/names.h \
	%D%/network.c %D%/network.h \
	%D%/node_settings.c %D%/node_settings.h \
	%D%/operator.c %D%/operator.h \
	%D%/queue.c %D%/queue.h \
	%D%/random_clients.c %D%/random_clients.h \
	%D%/run.c %D%/run.h \
	%D%/scenario.c %D%/scenario.h \
	%D%/service_times.c %D%/service_times.h \
	%D%/settle.c %D%/settle.h \
	%D%/sick_node.c %D%/sick_node.h \
	%D%/sim_node.c %D%/sim_node.h \
	%D%/sim_state.h \
	%D%/stub_roles.c %D%/stub_roles.h \
	%D%/trace.c %D%/trace.h \
	%D%/transfer_faults.c %D%/transfer_faults.h \
	%D%/trial.c %D%/trial.h \
	%D%/trial_clients.c %D%/trial_clients.h \
	%D%/workload.c %D%/workload.h
EXTRA_DIST += \
	%D%/README.md

include %D%/checkers/Makefile.inc
