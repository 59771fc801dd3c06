##  Makefile.inc - the unit tests of actors/runtime/

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_actor.c \
	%D%/test_client_socket.c \
	%D%/test_config.c \
	%D%/test_config_paths.c \
	%D%/test_connection_limit.c \
	%D%/test_drop_counters.c \
	%D%/test_event_log.c \
	%D%/test_former_members.c \
	%D%/test_fragments.c \
	%D%/test_host.c \
	%D%/test_log.c \
	%D%/test_mailbox.c \
	%D%/test_monitor.c \
	%D%/test_node.c \
	%D%/test_peer_sockets.c \
	%D%/test_poll.c \
	%D%/test_scheduling.c \
	%D%/test_security.c \
	%D%/test_send_window.c \
	%D%/test_shard_advice.c \
	%D%/test_shard_config.c \
	%D%/test_syncer.c \
	%D%/test_text_file.c \
	%D%/test_transport.c \
	%D%/test_transport_curve.c \
	%D%/test_transport_gossip.c \
	%D%/test_transport_names.c \
	%D%/test_unclean_stop.c \
	%D%/test_zpl.c \
	%D%/toys.h \
	%D%/transport_rig.h
# Test configurations, their --set options, and the expected messages.
EXTRA_DIST += %D%/config
