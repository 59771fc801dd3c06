/*  move_table.h - what a move between a Redis and the cluster knows of its target; pure.
 *
 *  The table has a hash of each key that was copied, so a second full scan writes only what has
 *  changed. Only its keys are ever deleted. It also has the keys that stay behind, so that each is
 *  named and counted once.
 */
#ifndef CARTWHEEL_MOVE_TABLE_H
#define CARTWHEEL_MOVE_TABLE_H

#include "tools/backup/shared/key_table.h"
#include "redis_key.h"

/*  A zeroed table is empty. */
typedef struct {
    key_table_t copies; /* by stored name; `flagged` if the target may have the key */
    key_table_t left;   /* by redis_key_label; `digest` says why the key stays behind */
    uint32_t full_scan; /* the number of the present one */
    size_t count;       /* of the keys that the target may have */
    size_t unserved;    /* the number of keys that stay behind for their type */
    size_t refused;     /* the number of keys that stay behind for another reason */
} move_table_t;

/*  Why an export compares a key. */
typedef enum {
    MOVE_CAUSE_CHANGE,    /* It has changed in the cluster. */
    MOVE_CAUSE_FULL_SCAN, /* The cluster has it. */
    MOVE_CAUSE_CHECK      /* It may have changed in Redis. */
} move_cause_t;

/*  What an export knows of its Redis. */
typedef struct {
    bool replace;  /* All selected keys are the move's own. */
    bool shared;   /* The selection has held a list or a queue, so others probably work in it. */
    bool emptied;  /* Redis was flushed or restarted since the last scan. */
    bool evicting; /* Redis has evicted keys. */
    move_cause_t cause;
} move_rules_t;

typedef enum {
    MOVE_EQUAL,
    MOVE_WRITE,
    MOVE_LATER,     /* It has changed in Redis, where a list may have come too. A check decides. */
    MOVE_IMMOVABLE, /* Redis has a key that the cluster cannot hold. */
    MOVE_EVICTED,   /* To write it again would evict another key. */
    MOVE_FOREIGN    /* Another client has changed it. */
} move_verdict_t;

void move_table_clear (move_table_t *self);

/*  Notes that the target may have this key, with unknown contents. */
void move_table_adopt (move_table_t *self, bytes_t stored);
/*  Returns true if the target has these contents, at any expiry time. */
bool move_table_has_contents (const move_table_t *self, const redis_key_t *key);

/*  Takes a key of the source, and sets its `due`. Unless `exact`, a small change of the expiry time
 *  is none. The contents of a due key are unknown until move_table_note. */
void move_table_plan (move_table_t *self, redis_key_t *key, bool exact, uint64_t now_ms);
/*  Takes a key of the cluster and the same one of Redis, for an export. Notes them if equal. */
move_verdict_t move_table_judge (move_table_t *self, redis_key_t *ours, redis_key_t *theirs,
                                 const move_rules_t *rules, uint64_t now_ms);
/*  Takes a key of the target. Returns true if it is as it was noted, and does not stay behind. */
bool move_table_expects (move_table_t *self, const redis_key_t *theirs, uint64_t now_ms);
/*  Takes a key of the target. Returns true if it is known not to be as it was noted. */
bool move_table_is_disturbed (const move_table_t *self, const redis_key_t *theirs, uint64_t now_ms);
/*  Notes that the target has this key now, or lacks it if it has no entries. */
void move_table_note (move_table_t *self, const redis_key_t *key);
/*  Notes whether the key stays behind. Returns true if it has a refusal that is new, and is not for
 *  its type or an eviction. */
bool move_table_leave (move_table_t *self, const redis_key_t *key);

/*  Begins a full scan. Each key of the source then has to be planned. */
void move_table_begin_full_scan (move_table_t *self);
/*  Returns the number of keys that the full scan has not seen. */
size_t move_table_count_unseen (const move_table_t *self);
/*  Replaces the page with the next keys that the full scan has not seen. The first position is 0.
 *  Returns false if there are none. */
bool move_table_next_unseen (const move_table_t *self, size_t *position, redis_page_t *page);
/*  Forgets the keys that stayed behind, and that the full scan has not seen. */
void move_table_end_full_scan (move_table_t *self);
/*  Frees the rows of deleted keys, if there are many. Positions become invalid. */
void move_table_trim (move_table_t *self);

#endif
