##  Makefile.inc - which members this node reaches, and what their probes tell

libcore_a_SOURCES += \
	%D%/backpressure.c %D%/backpressure.h \
	%D%/failure_detector.c %D%/failure_detector.h \
	%D%/hint_news.c %D%/hint_news.h \
	%D%/latency_sampler.c %D%/latency_sampler.h \
	%D%/neighbours.c %D%/neighbours.h \
	%D%/peer_clock.c %D%/peer_clock.h \
	%D%/probe.c %D%/probe.h \
	%D%/probe_budget.c %D%/probe_budget.h \
	%D%/timers.c %D%/timers.h
