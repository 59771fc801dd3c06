/*  last_use.h - when each token was last used, at any member.
 *
 *  The coordinator reports a token's use, at most every 10 s. Times merge by their
 *  maximum, so messages may be lost or repeated. For `user list`, this node asks all members. It
 *  also sends its news to one member each minute, so that they outlive a node that leaves.
 *
 *  A time goes to the disk if it is ten minutes later than the stored one. So a token in constant
 *  use costs few flushes, and a nightly job is not forgotten at a restart.
 */
#ifndef CARTWHEEL_LAST_USE_H
#define CARTWHEEL_LAST_USE_H

#include "core/effects.h"
#include "core/user_table.h"
#include "messages/certificate.h"

typedef struct gossip gossip_t;

typedef struct {
    char key[CERTIFICATE_KEY_CHARS];
    uint64_t used_ms, saved_ms;
} last_use_entry_t;

typedef struct {
    last_use_entry_t *items; /* The tokens' times of last use, sorted by key. */
    size_t count;
    bool fresh;              /* a time has changed since the last news were sent */
    uint64_t tell_us;        /* when the next news may be sent */
    uint64_t question;       /* the number of the newest question */
    node_id_list_t answered; /* the members that have answered `question` */
} last_use_t;

void last_use_clear (gossip_t *self);
/*  Takes the rows that were read at the start. Call it after user_sync_loaded. */
void last_use_loaded (gossip_t *self, const user_row_list_t *stored);
/*  Takes a `token_uses` of a member, or of the coordinator here. */
void last_use_take (gossip_t *self, const message_t *message);
/*  Call each second. With `asks`, the question is repeated to members that have not answered. */
void last_use_beat (gossip_t *self, bool asks);

/*  Asks all reachable members for their times. */
void last_use_ask (gossip_t *self);
bool last_use_has_answered (const gossip_t *self, uint64_t node);
/*  Returns the token's last use in ms since 1970, or 0 if none is known. */
uint64_t last_use_find (const gossip_t *self, bytes_t key);

#endif
