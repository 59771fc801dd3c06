##  Makefile.inc - sockets: between threads, between nodes, and to clients

libactors_a_SOURCES += \
	%D%/address_set.h \
	%D%/client_socket.c %D%/client_socket.h \
	%D%/client_table.c %D%/client_table.h \
	%D%/connection_limit.c %D%/connection_limit.h \
	%D%/contact_table.c %D%/contact_table.h \
	%D%/cut_connections.c %D%/cut_connections.h \
	%D%/drop_counters.c %D%/drop_counters.h \
	%D%/failed_handshakes.c %D%/failed_handshakes.h \
	%D%/fragments.c %D%/fragments.h \
	%D%/input_hooks.h \
	%D%/local_members.c %D%/local_members.h \
	%D%/mailbox.c %D%/mailbox.h \
	%D%/peer_sockets.c %D%/peer_sockets.h \
	%D%/poll.c %D%/poll.h \
	%D%/send_window.c %D%/send_window.h \
	%D%/socket.c %D%/socket.h \
	%D%/transport.c %D%/transport.h \
	%D%/zap.c %D%/zap.h
