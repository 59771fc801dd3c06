/*  key_queue.h - lets a coordinator run one conditional write of a key at a time, in the order of
 *  their arrival. Each new ballot would otherwise defeat the one before it.
 */
#ifndef CARTWHEEL_KEY_QUEUE_H
#define CARTWHEEL_KEY_QUEUE_H

#include "actors/coordinator/operation.h"

/*  A bucket lists the conditional writes whose key hashes have the same low bits. */
#define KEY_BUCKETS_COUNT 256u
typedef struct {
    operation_t *first;
    uint64_t rival_hash; /* The hash of a key that had two writers at `rival_us`. */
    uint64_t rival_us;   /* when the key of `rival_hash` had two writers */
    uint64_t long_hash;  /* The hash of a key that does not take the short path before `long_us`. */
    uint64_t long_us;    /* when the key of `long_hash` may take the short path again */
} key_bucket_t;

typedef struct {
    key_bucket_t buckets[KEY_BUCKETS_COUNT];
    /* The queue's owner points this at the time of its next tick, which a wake lowers. */
    uint64_t *due_us;
} key_queue_t;

/*  Appends the write, unless it is in the queue. Returns true if it is the first of its key. */
bool key_queue_enter (key_queue_t *self, operation_t *operation);

/*  Lets a get's backoff end whenever a write of its key leaves the queue. The get has no place in
 *  the order. Returns false, and does nothing, if the queue has no such write. */
bool key_queue_watch (key_queue_t *self, operation_t *get);

/*  Removes the operation, if it is in the queue. A write wakes the next one, and the gets. */
void key_queue_leave (key_queue_t *self, operation_t *operation, uint64_t now_us);

/*  Finds each later write of the key whose tag `revisions` has outdated. If a quorum has `stored`
 *  those revisions as data, such a write gets `stale`, and is woken. Otherwise it must not be
 *  refused yet. It is noted as a rival, so it begins with a look. */
void key_queue_outdate (key_queue_t *self, const operation_t *operation, bytes_t revisions,
                        bool stored, uint64_t now_us);

/*  Notes that another client writes the operation's key too. The note holds for a second, and is
 *  not prolonged. So a write that keeps being refused begins a ballot each second, which shows it
 *  to the winner's coordinator. */
void key_queue_note_rival (key_queue_t *self, const operation_t *operation, uint64_t now_us);
bool key_queue_has_rival (const key_queue_t *self, const operation_t *operation, uint64_t now_us);

/*  Keeps the key off the short path (short_path.h), for longer than the note of a rival holds. A
 *  refusal on that path begins no ballot. */
void key_queue_note_long (key_queue_t *self, const operation_t *operation, uint64_t now_us);
bool key_queue_is_long (const key_queue_t *self, const operation_t *operation, uint64_t now_us);

/*  Returns true if a chosen write has met no sign that another client's write was refused. */
bool key_queue_is_uncontested (const key_queue_t *self, const operation_t *operation,
                               uint64_t now_us);

#endif
