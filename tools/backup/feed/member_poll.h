/*  member_poll.h - asks each member of one region for its `changes`, and gives them to a tracker.
 *
 *  The *home* region is that of the first given node that answers. The members come from `status`,
 *  so the poll goes on when every --node has left. Each member must show its name and the cluster's
 *  id: a node that has lost its disk and founded a new cluster would report all keys as deleted.
 *
 *  While no member of the home region answers, another region may be polled. That region gets the
 *  home's writes late, and none during a cut, so the poll returns as soon as it can.
 */
#ifndef CARTWHEEL_MEMBER_POLL_H
#define CARTWHEEL_MEMBER_POLL_H

#include "tools/cli/pipeline.h"
#include "tools/cli/broadcast.h"
#include "tracker.h"

#define MEMBER_POLL_CONNECTIONS 4u
#define MEMBER_POLL_DEPTH 16u

typedef struct {
    const options_t *options;
    cw_client_t *client; /* connected to the nodes of --node */
    char cluster_id[LIMIT_NAME_BYTES + 1];
    answer_t view; /* the status of the member that reaches the most others */
    uint64_t view_ms;
    unsigned w; /* the lowest write quorum that a member has reported */
    /* A backup sets this after member_poll_open, so that a token with prefixes fails each poll.
     * Nodes hide other keys from such a token, and a restore would delete them. */
    bool needs_all_keys;
    bytes_t name, folder; /* of member_poll_name; owned */
    uint64_t complete_ms; /* A backup has all writes before this time of the cluster; 0: none. */
    broadcast_t calls;    /* the members of the region that is polled */
    char home[LIMIT_NAME_BYTES + 1];
    broadcast_t home_calls; /* the home's members while another region is polled; else empty */
    options_t readers;      /* the pipeline's options: the members to read from, and r */
    pipeline_t *pipeline;   /* connected to members that have answered; NULL: there are none */
    /* connected to members that have answered, once member_poll_client has opened it */
    cw_client_t *members_client;
    char why[LIMIT_SENTENCE_BYTES]; /* the cause of a failure, or else of the last missed member */
    reason_t reason;                /* of a failure that a node has caused */
    bool refusal_logged;            /* The log has said that the nodes turn this client away. */
    bool moved; /* A poll has failed because the service belongs to another cluster now. */
} member_poll_t;

/*  Learns the cluster's id and members. The caller closes the poll even after a failure. */
cw_status_t member_poll_open (member_poll_t *self, const options_t *options);
void member_poll_close (member_poll_t *self);

/*  Lets each poll report a backup and its `complete_ms` for the nodes' `status`. Without a label,
 *  the backup has this machine's name. Call it once, before the first poll. */
void member_poll_name (member_poll_t *self, const char *label, const char *folder);

/*  Makes one poll. The pipeline must be idle. Returns an error only if a retry cannot help. */
cw_status_t member_poll_run (member_poll_t *self, tracker_t *tracker, bytes_t prefix);
/*  Returns a client of the members that have answered the last poll, or NULL. It is valid until the
 *  next poll. */
cw_client_t *member_poll_client (member_poll_t *self);

#endif
