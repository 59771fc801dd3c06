##  Makefile.inc - limits, and the health of peers

libcore_a_SOURCES += \
	%D%/admission.c %D%/admission.h \
	%D%/hedge.c %D%/hedge.h \
	%D%/memory_budget.c %D%/memory_budget.h \
	%D%/overload.c %D%/overload.h \
	%D%/paths.c %D%/paths.h \
	%D%/peer_health.c %D%/peer_health.h \
	%D%/pings.c %D%/pings.h \
	%D%/throttle.c %D%/throttle.h
