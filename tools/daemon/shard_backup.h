/*  shard_backup.h - the supervisor's part of `backup`: each shard copies its store in turn.
 *
 *  The copy has the layout of the data folder. One shard at a time spares the disk, and lets each
 *  see whether its copy fits. If a slot changed its shard meanwhile, no copy may have its keys, so
 *  the backup fails. After any failure the copies are removed.
 */
#ifndef CARTWHEEL_SHARD_BACKUP_H
#define CARTWHEEL_SHARD_BACKUP_H

#include "actors/runtime/system/shard_link.h"
#include "store/folder_pin.h"

/*  The supervisor's view of its shards. */
typedef struct {
    int links[LIMIT_SHARDS_COUNT]; /* -1: the shard does not run */
    uint64_t needed;               /* a bit for each shard that a backup must have */
    uint64_t layout;               /* as in shard_report_t */
} shard_view_t;

/*  It begins as {0}. */
typedef struct {
    char folder[LIMIT_PATH_BYTES + 1];
    folder_pin_t pin;    /* of `folder`; closed if it cannot be created */
    bool created_folder; /* `folder` was not there before. */
    uint64_t askers;     /* the shards that wait for the result; 0: no backup runs */
    uint64_t waiting;    /* the shards that have yet to copy; the lowest is doing it */
    uint64_t copied;
    uint64_t layout;
    uint64_t bytes;
} shard_backup_t;

/*  Takes a shard's SHARD_BACKUP_ASK or SHARD_COPIED. */
void shard_backup_take (shard_backup_t *self, const shard_view_t *view, unsigned shard,
                        const shard_note_t *note);
/*  The shard's process has ended. */
void shard_backup_lose (shard_backup_t *self, const shard_view_t *view, unsigned shard);

#endif
