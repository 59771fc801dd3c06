/*  join_option.h - `cartwheeld --join`: takes a node's configuration from a member of the cluster.
 *
 *  The option edits the draft. Gossip then joins by cluster/seeds, as with any file. The seeds
 *  never include this node, so it cannot found a cluster by mistake.
 *
 *  A new node waits for a host. A member starts without one, so the option may stay in a service.
 *  A comment in the file names the host, and spares a restart the question.
 */
#ifndef CARTWHEEL_JOIN_OPTION_H
#define CARTWHEEL_JOIN_OPTION_H

#include "config_draft.h"

typedef struct {
    char *names[JOIN_HOSTS_COUNT]; /* Each has passed host_address_parse. */
    size_t count;
} join_hosts_t;

typedef struct {
    const join_hosts_t *hosts; /* They are asked in turn, and this node may be among them. */
    bool listens;              /* --listen is given too */
    bool waits;                /* until a host answers */
    int signals;               /* a signalfd, or -1 */
} join_option_t;

/*  `config` is the draft so far. If its folder has an unused cluster, and the host is in another,
 *  its `gives_way` is set. Returns 0, or -1 with a sentence in `why` (LIMIT_SENTENCE_BYTES).
 *  That is empty if SIGINT or SIGTERM came. */
int join_option_apply (const join_option_t *option, config_draft_t *draft, config_t *config,
                       char *why);
/*  Gives gossip the hosts, at which a member looks for the others if their addresses are new. */
void join_option_add_hosts (settings_t *settings, const join_hosts_t *hosts);

#endif
