/*  systemd.h - tells systemd that the node is ready, alive or stopping, and its status.
 *
 *  sd_notify(3) has the protocol. Without $NOTIFY_SOCKET, or built without libsystemd, the node
 *  tells nothing. A shard tells its supervisor instead (shard_link.h).
 */
#ifndef CARTWHEEL_SYSTEMD_H
#define CARTWHEEL_SYSTEMD_H

/*  The status of a node that waits for a cluster. */
#define SYSTEMD_NO_CLUSTER "in no cluster yet; `cartwheel status` says what the node waits for"

/*  Whether systemd wants notifications. */
bool systemd_listens (void);
/*  Whether systemd kills this process if WATCHDOG=1 does not come in time. */
bool systemd_watches (void);

/*  Tells assignments like "READY=1", one a line. Any thread may call it. */
void systemd_tell (const char *format, ...) __attribute__ ((format (printf, 1, 2)));

/*  Keeps systemd from killing a node whose roles do not run for long; false ends that. */
void systemd_set_patient (bool patient);

#endif
