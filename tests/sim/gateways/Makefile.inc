##  Makefile.inc - Redis gateways beside the simulated nodes

libstories_a_SOURCES += \
	%D%/gateway_link.c %D%/gateway_link.h \
	%D%/gateway_state.h \
	%D%/gateways.c %D%/gateways.h \
	%D%/right_cluster.c %D%/right_cluster.h
# Only the program has the code of the gateway.
tests_sim_sim_SOURCES += \
	%D%/gateway_machine.c %D%/gateway_machine.h \
	%D%/gateway_process.c %D%/gateway_process.h
EXTRA_DIST += %D%/README.md
