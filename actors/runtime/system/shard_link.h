/*  shard_link.h - notes between a shard and its supervisor (tools/daemon/supervisor.h).
 *
 *  The link is a socket pair of packets, and a variable of the shard's environment has its
 *  descriptor. Both ends run the same program, so a note travels as a struct. No call waits: a note
 *  is dropped if the other end has stopped reading. Any thread may send.
 */
#ifndef CARTWHEEL_SHARD_LINK_H
#define CARTWHEEL_SHARD_LINK_H

#include "messages/message.h"

#define SHARD_LINK_VARIABLE "CARTWHEEL_SHARD_LINK"
#define SHARD_BACKUP_BUSY "this node is making another backup; try again when that has ended"

typedef enum {
    /* from the shard: */
    SHARD_NOTIFY,     /* `text` has what a node alone would tell systemd */
    SHARD_REPORT,     /* `report` */
    SHARD_FAILED,     /* `text` says why it ends */
    SHARD_BACKUP_ASK, /* a client wants all shards copied to the folder `text` */
    SHARD_COPIED,     /* `status`, `bytes` and `text` are the result of SHARD_COPY */
    /* from the supervisor, for the checkpointer: */
    SHARD_COPY,      /* it is to copy its own store to the folder `text` */
    SHARD_BACKUP_END /* `status`, `bytes` and `text` are the result of SHARD_BACKUP_ASK */
} shard_note_kind_t;

typedef struct {
    shard_note_kind_t kind;
    shard_report_t report;
    status_t status;
    uint64_t bytes;
    bool created; /* The supervisor has created the folder of a SHARD_COPY. */
    char text[LIMIT_PATH_BYTES + 1];
} shard_note_t;

/*  Returns this process's link, or -1 if it is no shard of a supervisor. */
int shard_link_own (void);

/*  Sends the note with this text, which is cut to fit. Returns false if it is dropped. */
bool shard_link_send (int link, shard_note_t note, const char *text);
/*  Returns 1 with the next note, 0 if none waits, or -1 if the other process has ended. */
int shard_link_receive (int link, shard_note_t *note);

#endif
