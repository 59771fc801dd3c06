##  Makefile.inc - the files of simulator/

libsimulator_a_SOURCES += \
	%D%/adders.c %D%/adders.h \
	%D%/clocks.c %D%/clocks.h \
	%D%/disk_damage.c %D%/disk_damage.h \
	%D%/disk_faults.c %D%/disk_faults.h \
	%D%/drills.c %D%/drills.h \
	%D%/faults.c %D%/faults.h \
	%D%/feud.c %D%/feud.h \
	%D%/history.c %D%/history.h \
	%D%/island.c %D%/island.h \
	%D%/names.c %D%/names.h \
	%D%/namesakes.c %D%/namesakes.h \
	%D%/network.c %D%/network.h \
	%D%/node.c %D%/node.h \
	%D%/operator.c %D%/operator.h \
	%D%/queue.c %D%/queue.h \
	%D%/random_clients.c %D%/random_clients.h \
	%D%/rivals.c %D%/rivals.h \
	%D%/run.c %D%/run.h \
	%D%/scenario.c %D%/scenario.h \
	%D%/settle.c %D%/settle.h \
	%D%/stub_roles.c %D%/stub_roles.h \
	%D%/trace.c %D%/trace.h \
	%D%/transfer_faults.c %D%/transfer_faults.h \
	%D%/trial.c %D%/trial.h \
	%D%/trial_clients.c %D%/trial_clients.h \
	%D%/world.c
EXTRA_DIST += \
	%D%/README.md

include %D%/checkers/Makefile.inc
