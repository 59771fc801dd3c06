/*  test_listing.c - where a replica's page of keys begins. */
#include "replica_rig.h"

#include "core/hash.h"

Test (listing, a_page_begins_at_the_later_of_start_and_after)
{
    static const char *const afters[] = {"", KEY, "a", "b", "c", "d", "e", "f", "g", "h"};
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    context_t context = rig_minted (&rig, rig_mint (&rig, "milk", &NOTHING));
    context_clear (&context);
    uint64_t hash = hash_bytes (bytes_text (KEY));
    const uint64_t starts[] = {1, hash, hash + 1, UINT64_MAX};
    for (size_t i = 0; i < 4 * (sizeof afters / sizeof *afters); i++) {
        bytes_t after = bytes_text (afters[i / 4]);
        message_t *scan = message_new (MESSAGE_scan);
        scan->scan = (scan_t){.limit = 10, .after = after, .start = starts[i % 4]};
        rig_ask (&rig, scan);
        bool listed = starts[i % 4] <= hash && (after.size == 0 || hash_bytes (after) < hash);
        cr_assert_eq (rig_only (&rig, MESSAGE_scan_reply)->scan_reply.keys.count, listed);
    }
    rig_close (&rig);
}
