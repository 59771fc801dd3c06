/*  unflushed.h - writes that nobody may see before they are on disk.
 *
 *  Two steps of a conditional write's short path (acceptor.h) count only once they are flushed. If
 *  a reader or a repair took such a state, a power cut could still take it back here, and the
 *  other owners could then choose another.
 *
 *  The replica handles each message for such a key as usual. But if it has read the key, all that
 *  it would send waits for the flush (like the output commit of Nightingale et al. 2006, Rethink
 *  the Sync). So no reader needs a rule of its own. Only hashes, and the names of changed keys,
 *  may leave earlier: nobody acts on those without the state.
 *
 *  Any other write that brings a new revision holds back only the answers to looks. A decided reply
 *  counts the owners that show its revision, so a power cut must not take that revision from them.
 */
#ifndef CARTWHEEL_UNFLUSHED_H
#define CARTWHEEL_UNFLUSHED_H

#include "core/effects.h"

struct replica;

/*  Zeroed: there is no such write. */
typedef struct {
    /* The keys with writes that nobody may see yet, by their hashes. The table is owned, and NULL
     * until it is needed. */
    struct unflushed_key *keys;
    /* The keys with a new revision, by their hashes. The table is owned, and NULL until it is
     * needed. */
    struct unflushed_key *revised;
    /* The commit of the last write that nobody may see yet, or 0 if it is on disk. */
    uint64_t newest;
    uint64_t since_us; /* No flush has ended since this time. */
    uint64_t read;     /* The keys that the present work has read await this commit. */
} unflushed_t;

/*  The lengths of the replica's lists of messages before a piece of work. */
typedef struct {
    size_t effects, commits, acks;
} unflushed_lengths_t;

void unflushed_clear (unflushed_t *self);

/*  The open batch has such a write of the key. */
void unflushed_add (struct replica *replica, uint64_t hash);
/*  The open batch brings a new revision of the key. */
void unflushed_add_revision (struct replica *replica, uint64_t hash);
/*  Returns true if such a revision may not be on disk yet. */
bool unflushed_has_revision (const struct replica *replica, uint64_t hash);
/*  Call after each flush. */
void unflushed_follow (struct replica *replica);

/*  Begins to load a key's entries into the processor's cache. */
void unflushed_prefetch (const unflushed_t *self, uint64_t hash);
/*  Call whenever a key's record is read. */
void unflushed_note_read (unflushed_t *self, uint64_t hash);

/*  Call around each piece of work that may send what it reads. Work that takes several steps passes
 *  the result of the last unflushed_end as `read`, and other work 0. If the disk has flushed
 *  nothing for LIMIT_PARKED_MS, the messages are lost. */
unflushed_lengths_t unflushed_begin (struct replica *replica, uint64_t read);
uint64_t unflushed_end (struct replica *replica, unflushed_lengths_t lengths);

#endif
