/*  hello.h - how nodes introduce themselves: settings that must agree, and where to answer.
 */
#ifndef CARTWHEEL_HELLO_H
#define CARTWHEEL_HELLO_H

#include "core/effects.h"
#include "core/settings.h"

typedef struct gossip gossip_t;

/*  For printf's %.*s. */
#define HELLO_TEXT(bytes) (int) (bytes).size, (bytes).size > 0 ? (const char *) (bytes).data : ""

/*  Whether it names a node, and an endpoint to answer to, in texts that can be shown. */
bool hello_valid (const hello_t *hello);

/*  Whether the settings of the sender forbid one cluster with this node. `why`
 *  (LIMIT_SENTENCE_BYTES) then gets a sentence for both logs, with both nodes and both values. */
bool hello_differs (const gossip_t *self, const hello_t *hello, char *why);

/*  Text of another node on one line, with ? for characters that cannot be shown. `text` takes
 *  LIMIT_SENTENCE_BYTES. */
const char *hello_clean (bytes_t said, char *text);

/*  Fills in this node's hello, which owns its texts. */
void hello_fill (const gossip_t *self, hello_t *hello);
/*  Sends a hello to an endpoint, unless that is this node's own. */
void hello_greet (gossip_t *self, bytes_t endpoint);
/*  Sends a hello to the seed of that index. The message names the seed, so that this node can
 *  recognize itself. It names none if a member has had that address, because a node of another
 *  cluster may have the address now (strangers.h). */
void hello_greet_seed (gossip_t *self, size_t index);
/*  Greets each host of --join that is not a member's address, because all members may have moved.
 *  The hosts are no seeds: an answer from another cluster is a stranger's (strangers.h). */
void hello_greet_hosts (gossip_t *self);
/*  Answers a hello, with the sender's row if the table has one. */
void hello_answer (gossip_t *self, const hello_t *hello);
/*  Refuses the sender of a hello, and says why. This node's log gets the reason at times. `final`:
 *  the sender has to end. */
void hello_refuse (gossip_t *self, const hello_t *hello, bool final, const char *why);
/*  Does only the log's part of hello_refuse. */
void hello_log_refusal (gossip_t *self, const hello_t *hello, const char *why);
/*  The sender says that it is a member, and the table does not have it: it has to ask to be
 *  entered. */
void hello_unknown (gossip_t *self, const hello_t *hello);

/*  Returns the message's hello, or NULL if it has none. */
const hello_t *hello_of (const message_t *message);
/*  Takes the purged promise (replica/write/acceptor.h) of another member. */
void hello_hear_promise (gossip_t *self, const message_t *message);

#endif
