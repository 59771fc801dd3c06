/*  fence_rig.h - replicas that know a newer ring, for tests of fenced reads and writes. */
#ifndef CARTWHEEL_TEST_FENCE_RIG_H
#define CARTWHEEL_TEST_FENCE_RIG_H

#include "put_rig.h"

/*  The owner of slot `node` - 1 knows a newer ring, and replies with all rows of the partition. */
static inline void fence_behind (rig_t *rig, uint64_t node, message_type_t type)
{
    message_t *message = message_new (type);
    uint8_t slot = (uint8_t) (node - 1);
    slot_list_t rows = {.items = memory_new (rig->settings.n, sizeof (slot_t)),
                        .count = rig->settings.n};
    memcpy (rows.items, rig->slots, rows.count * sizeof *rows.items);
#define REFUSE(record)                               \
    case MESSAGE_##record:                           \
        message->record.request = rig->request;      \
        message->record.slot = slot;                 \
        message->record.status = STATUS_UNAVAILABLE; \
        message->record.rows = rows;                 \
        break;
    switch (type) {
        REFUSE (read_reply)
        REFUSE (mint_reply)
        REFUSE (replicate_reply)
        REFUSE (scan_reply)
    default: cr_assert_fail ("not an answer");
    }
#undef REFUSE
    if (type == MESSAGE_read_reply)
        message->read_reply.result = RESULT_REFUSED;
    else if (type == MESSAGE_replicate_reply)
        message->replicate_reply.result = RESULT_REFUSED;
    else if (type == MESSAGE_scan_reply)
        message->scan_reply.result = RESULT_REFUSED;
    rig_from (rig, node, message);
}

/*  Checks that this step passed all rows on to gossip. */
static inline void fence_passed_on (rig_t *rig)
{
    const effect_t *effect = drive_sent (&rig->drive, MESSAGE_rows, 0);
    cr_assert_not_null (effect);
    cr_assert_eq (effect->to.role, ROLE_GOSSIP);
    cr_assert_eq (effect->to.node, 0);
    const rows_t *rows = &effect->message->rows;
    cr_assert_eq (rows->members.count, 0);
    cr_assert_eq (rows->slots.count, rig->settings.n);
    for (size_t i = 0; i < rows->slots.count; i++)
        cr_assert (codec_equal (&slot_schema, &rows->slots.items[i], &rig->slots[i]));
}

/*  Checks that a message of this step carries the current slot versions. */
static inline void fence_shown (rig_t *rig, message_type_t type)
{
    for (size_t i = 0; i < drive_sent_count (&rig->drive, type); i++) {
        const message_t *message = drive_sent (&rig->drive, type, i)->message;
        uint8_t slot;
        bool hint = rig_about_hint (message, &slot);
        const slot_version_list_t *versions = type == MESSAGE_read   ? &message->read.versions
                                              : type == MESSAGE_mint ? &message->mint.versions
                                              : type == MESSAGE_scan ? &message->scan.versions
                                                                     : &message->replicate.versions;
        cr_assert_eq (versions->count, hint ? 0 : rig->settings.n);
        for (size_t k = 0; k < versions->count; k++)
            cr_assert_eq (versions->items[k].version, rig->slots[k].version);
    }
}

static inline bytes_t fence_milk (void)
{
    return drive_state ((uint64_t[]) {10}, 1, bytes_text ("milk"));
}

/*  A get whose first owners asked are these; one in ten asks all. */
static inline void fence_get (rig_t *rig, uint32_t r, unsigned owners)
{
    request_t request = rig_about ("get");
    GIVE (request, &request, r, r);
    GIVE (request, &request, strict, true);
    for (int i = 0; i < 50; i++) {
        rig_ask (rig, &request);
        if (rig_asked (rig, MESSAGE_read) == owners)
            return;
    }
    cr_assert_fail ("the owners of 50 gets were others");
}

static inline void fence_got (rig_t *rig, const char *status)
{
    get_reply_t got;
    rig_reply (rig, &get_reply_schema, &got, status);
    codec_clear (&get_reply_schema, &got);
}

#endif
