/*  change_log.h - names the keys that this node has stored lately, for the op `changes`.
 *
 *  The log is a circular buffer in memory, and has no values. A reader that falls behind is told
 *  so, and never holds up a write. The first request allocates the buffer, and a minute without a
 *  request frees it. tools/backup/feed/tracker.h is the reader.
 */
#ifndef CARTWHEEL_CHANGE_LOG_H
#define CARTWHEEL_CHANGE_LOG_H

#include "core/effects.h"
#include "core/key/object.h"
#include "store/record.h"

#define CHANGE_LOG_ENTRIES_COUNT (1u << 18) /* They take 6 MB. */
constexpr uint64_t CHANGE_LOG_KEYS_BYTES = 10 << 20;
constexpr uint64_t CHANGE_LOG_IDLE_US = 60'000'000;

/*  A zeroed log is off. */
typedef struct {
    /* The circular buffer, which is owned. It is NULL while the log is off. */
    struct change_buffer *buffer;
    /* The id that distinguishes this buffer's cursors from those of earlier buffers. */
    uint64_t id;
    /* How many entries, and bytes of keys, were added since the buffer was allocated. */
    uint64_t entries, bytes;
    uint64_t asked_us;
} change_log_t;

void change_log_clear (change_log_t *self);

/*  Appends a key with the digest of its record, or with 0 if the record has no live version.
 *  `unchanged` says that the key has kept its versions. */
void change_log_add (change_log_t *self, bytes_t key, const stored_t *record, bool unchanged);

/*  Returns true if the log is on, and `object` has only other ballots than the record `before`. */
bool change_log_is_vote (const change_log_t *self, const stored_t *before, const object_t *object);

/*  Answers a `delegated` request for `changes`. `nonce` identifies this process. */
void change_log_answer (change_log_t *self, const message_t *message, uint64_t nonce,
                        uint64_t now_us, effects_t *effects);

/*  Turns the log off if nobody reads it. */
void change_log_expire (change_log_t *self, uint64_t now_us);

#endif
