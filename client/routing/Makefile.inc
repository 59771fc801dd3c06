##  Makefile.inc - which node gets a request

libclient_a_SOURCES += \
	%D%/affinity.c %D%/affinity.h \
	%D%/cluster_check.c %D%/cluster_check.h \
	%D%/direct_routing.c %D%/direct_routing.h \
	%D%/directory.c %D%/directory.h \
	%D%/discovery.c %D%/discovery.h \
	%D%/failover.c %D%/failover.h \
	%D%/greeting.c %D%/greeting.h \
	%D%/health_check.c %D%/health_check.h \
	%D%/node_order.c %D%/node_order.h \
	%D%/owners.c %D%/owners.h \
	%D%/routing_table.c %D%/routing_table.h \
	%D%/try_limits.c %D%/try_limits.h
