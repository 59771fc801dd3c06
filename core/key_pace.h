/*  key_pace.h - how many keys background work may change in a second while clients wait.
 *
 *  A purge or a hint dirties a page for each key, however small the key is. At full speed a backlog
 *  would take all requests of a disk, long before its bytes reach a rate limit (rate_limit.h). So
 *  such work takes its keys from a token bucket, whose rate is the sum of two parts:
 *
 *  - The floor is half as much again as the demand, which is how fast the clients' writes cause
 *    such work. So the work keeps up with any steady load, and a backlog always shrinks.
 *  - Each slice of the allowance (coordinator/load/throttle.h) adds to that. The slices grow until
 *    clients notice the work.
 *
 *  That rate is for the disk of one node. Several nodes may feed that disk, so each gets a share.
 */
#ifndef CARTWHEEL_KEY_PACE_H
#define CARTWHEEL_KEY_PACE_H

#include <stddef.h>
#include <stdint.h>

#define KEY_PACE_WHOLE_SHARE 1024u

/*  Zeroed: there is no limit. */
typedef struct {
    bool limited;       /* The work waits for tokens. */
    uint64_t rate;      /* keys a second, for this node's share */
    int64_t tokens;     /* in millionths of a key; negative after a batch that was larger */
    uint64_t filled_us; /* when `tokens` was last brought up to date */
    uint64_t busy_us;   /* The work counts as background work until then. */
} key_pace_t;

/*  Sets the rate. With 0 `slices` there is no limit. `demand` is in keys a second, and `share` in
 *  parts of KEY_PACE_WHOLE_SHARE. The first call fills the bucket. */
void key_pace_set (key_pace_t *self, uint32_t slices, uint64_t demand, uint32_t share,
                   uint64_t now_us);

/*  Returns how many keys may be changed now, or UINT32_MAX without a limit. A batch may have more,
 *  which later ones then wait for. */
uint32_t key_pace_keys (key_pace_t *self, uint64_t now_us);
/*  Charges the keys with which a batch begins, and returns those that it will not change after all.
 *  So keys to which a member keeps objecting take nothing from the others. */
void key_pace_charge (key_pace_t *self, size_t keys, uint64_t now_us);
void key_pace_refund (key_pace_t *self, size_t keys);

/*  Returns true if the work could have used a larger allowance in the last seconds. */
bool key_pace_is_busy (const key_pace_t *self, uint64_t now_us);
/*  The time from which key_pace_keys allows a key. It may be in the past. */
uint64_t key_pace_ready_us (const key_pace_t *self);

#endif
