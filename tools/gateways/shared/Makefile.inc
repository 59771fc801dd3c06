##  Makefile.inc - what `cartwheel http`, `redis` and `web` share

libtools_a_SOURCES += \
	%D%/auth.c %D%/auth.h \
	%D%/fair_queue.c %D%/fair_queue.h \
	%D%/gateway_monitor.c %D%/gateway_monitor.h \
	%D%/http_server.c %D%/http_server.h \
	%D%/listener.c %D%/listener.h \
	%D%/login.c %D%/login.h \
	%D%/login_table.c %D%/login_table.h \
	%D%/multiplexer.c %D%/multiplexer.h \
	%D%/queue_entry.h \
	%D%/tls_pair.c %D%/tls_pair.h \
	%D%/workers.c %D%/workers.h
