##  Makefile.inc - the clients and operators that several stories share

libstories_a_SOURCES += \
	%D%/cluster_merge.c %D%/cluster_merge.h \
	%D%/counter_clients.c %D%/counter_clients.h \
	%D%/lock_clients.c %D%/lock_clients.h \
	%D%/redis_clients.c %D%/redis_clients.h \
	%D%/redis_requests.c %D%/redis_requests.h \
	%D%/region_operator.c %D%/region_operator.h \
	%D%/scenario_changes.c %D%/scenario_changes.h \
	%D%/shop_clients.c %D%/shop_clients.h \
	%D%/side_requests.c %D%/side_requests.h \
	%D%/sim_keys.c %D%/sim_keys.h
EXTRA_DIST += %D%/README.md
