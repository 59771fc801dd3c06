##  Makefile.inc - threads, sockets and configuration

libactors_a_SOURCES = \
	%D%/actor.c %D%/actor.h \
	%D%/address_set.h \
	%D%/certificate_files.c %D%/certificate_files.h \
	%D%/client_socket.c %D%/client_socket.h \
	%D%/client_table.c %D%/client_table.h \
	%D%/config.c %D%/config.h \
	%D%/config_errors.c %D%/config_errors.h \
	%D%/config_table.c %D%/config_table.h \
	%D%/config_value.c %D%/config_value.h \
	%D%/connection_limit.c %D%/connection_limit.h \
	%D%/contact_table.c %D%/contact_table.h \
	%D%/copy_file.c %D%/copy_file.h \
	%D%/cut_connections.c %D%/cut_connections.h \
	%D%/drop_counters.c %D%/drop_counters.h \
	%D%/event_log.c %D%/event_log.h \
	%D%/failed_handshakes.c %D%/failed_handshakes.h \
	%D%/former_members.c %D%/former_members.h \
	%D%/fragments.c %D%/fragments.h \
	%D%/frame_sizes.h \
	%D%/helpers.h \
	%D%/host.c %D%/host.h \
	%D%/input_hooks.h \
	%D%/log.c %D%/log.h \
	%D%/mailbox.c %D%/mailbox.h \
	%D%/monitor.c \
	%D%/node.c %D%/node.h \
	%D%/peer_sockets.c %D%/peer_sockets.h \
	%D%/poll.c %D%/poll.h \
	%D%/preflight.c %D%/preflight.h \
	%D%/recovery_report.c %D%/recovery_report.h \
	%D%/role_table.c %D%/role_table.h \
	%D%/salvage_copy.c %D%/salvage_copy.h \
	%D%/scheduling.c %D%/scheduling.h \
	%D%/secure_folder.c %D%/secure_folder.h \
	%D%/security.c %D%/security.h \
	%D%/send_window.c %D%/send_window.h \
	%D%/shard_advice.c %D%/shard_advice.h \
	%D%/shard_config.c %D%/shard_config.h \
	%D%/shard_link.c %D%/shard_link.h \
	%D%/socket.c %D%/socket.h \
	%D%/store_replacement.c %D%/store_replacement.h \
	%D%/syncer.c \
	%D%/systemd.c %D%/systemd.h \
	%D%/thread.c %D%/thread.h \
	%D%/transport.c %D%/transport.h \
	%D%/tsan.h \
	%D%/unclean_stop.c %D%/unclean_stop.h \
	%D%/zap.c %D%/zap.h \
	%D%/zpl.c %D%/zpl.h
EXTRA_DIST += \
	%D%/README.md
