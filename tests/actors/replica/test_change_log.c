/*  test_change_log.c - which keys a replica names for the op `changes`, and when it says
 *  `missed`. */
#include "replica_rig.h"

#include "actors/replica/replica_state.h"
#include "core/hash.h"
#include "messages/request.h"

static uint8_t s_cursor[LIMIT_CURSOR_BYTES];

static const delegated_reply_t *s_poll (rig_t *rig, const char *prefix)
{
    message_t *message = message_new (MESSAGE_delegated);
    message->delegated = (delegated_t){.op = OP_CHANGES,
                                       .cursor = bytes_copy (s_cursor, sizeof s_cursor),
                                       .prefix = bytes_text (prefix)};
    rig_message (rig, 0, ROLE_COORDINATOR, message);
    const delegated_reply_t *reply =
        &drive_sent (&rig->drive, MESSAGE_delegated_reply, 0)->message->delegated_reply;
    memcpy (s_cursor, reply->cursor.data, sizeof s_cursor);
    return reply;
}

static change_log_t *s_open (rig_t *rig)
{
    rig_open (rig, DURABILITY_BATCH);
    cr_assert (s_poll (rig, "")->missed);
    return &((replica_t *) rig->drive.core)->records.changes;
}

Test (change_log, each_acknowledged_copy_is_named_even_if_it_changes_nothing)
{
    rig_t rig;
    s_open (&rig);
    for (int i = 0; i < 2; i++) {
        message_t *copy = rig_replicate ((uint64_t[]){7}, 1, "milk");
        uint64_t digest = hash_bytes (copy->replicate.state);
        rig_ask (&rig, copy);
        const delegated_reply_t *reply = s_poll (&rig, "");
        cr_assert_eq (reply->keys.count, 1);
        cr_assert (bytes_equal (reply->keys.items[0].bytes, bytes_text (KEY)));
        cr_assert_eq (reply->digests.items[0].hash, digest);
        cr_assert_eq (reply->unchanged.data[0], i);
    }
    rig_ask (&rig, rig_replicate ((uint64_t[]){8}, 1, "tea"));
    cr_assert_eq (s_poll (&rig, "other")->keys.count, 0);
    cr_assert_eq (s_poll (&rig, "")->keys.count, 0);
    rig_close (&rig);
}

Test (change_log, a_vote_is_a_change_of_ballots_alone)
{
    rig_t rig;
    const change_log_t *log = s_open (&rig);
    message_t *copy = rig_replicate ((uint64_t[]){7}, 1, "milk");
    const stored_t before = {.object = copy->replicate.state}, none = {0};
    object_t object;
    cr_assert_eq (object_decode (before.object, &object), 0);
    object.promise_us = object.promise_id = 1;
    cr_assert (change_log_is_vote (log, &before, &object));
    cr_assert_not (change_log_is_vote (log, &none, &object));
    object.siblings.items[0].dot.counter++;
    cr_assert_not (change_log_is_vote (log, &before, &object));
    object_clear (&object);
    message_destroy (&copy);
    rig_close (&rig);
}

Test (change_log, a_full_log_is_read_whole_and_one_more_entry_is_a_miss)
{
    rig_t rig;
    change_log_t *log = s_open (&rig);
    uint8_t key[1000] = {0};
    for (size_t size = 8; size <= sizeof key; size += sizeof key - 8) {
        uint64_t room = size == 8 ? CHANGE_LOG_ENTRIES_COUNT : CHANGE_LOG_KEYS_BYTES / size;
        for (uint64_t count = room; count <= room + 1; count++) {
            for (uint64_t i = 0; i < count; i++) {
                bytes_write_number (key + size - 8, i, 8);
                change_log_add (log, bytes_view (key, size), &(stored_t){.hash = 1}, false);
            }
            const delegated_reply_t *reply;
            uint64_t right = 0;
            do {
                reply = s_poll (&rig, "");
                for (size_t i = 0; i < reply->keys.count; i++)
                    right +=
                        reply->digests.items[i].hash == 0 &&
                        bytes_read_number (reply->keys.items[i].bytes.data + size - 8, 8) == right;
            } while (reply->more);
            cr_assert_eq (reply->missed, count > room);
            cr_assert_eq (right, count > room ? 0 : room);
        }
    }
    rig_close (&rig);
}

Test (change_log, a_cursor_from_the_future_or_of_a_freed_log_is_a_miss)
{
    rig_t rig;
    const change_log_t *log = s_open (&rig);
    s_cursor[LIMIT_CURSOR_BYTES - 1]++;
    cr_assert (s_poll (&rig, "")->missed);
    cr_assert_not (s_poll (&rig, "")->missed);
    rig.drive.now_us += CHANGE_LOG_IDLE_US + 1;
    rig_message (&rig, 0, ROLE_MONITOR, message_new (MESSAGE_host_stats));
    cr_assert_null (log->buffer);
    cr_assert (s_poll (&rig, "")->missed);
    rig_close (&rig);
}
