/*  test_hint_tally.c - the replica's reports to gossip about its hints. */
#include "tests/core/drive.h"

#include "actors/replica/hint_tally.h"

#define FIRST ((slot_id_t){0, 1})

/*  Returns the only entry of the report that is due, or zeros if the report is empty. */
static hinted_owner_t s_report (hint_tally_t *tally)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    message_t *snapshot = drive_snapshot (&settings, 3);
    ring_t *ring = ring_new (&snapshot->snapshot);
    effects_t effects;
    effects_init (&effects);
    hint_tally_report (tally, ring, tally->next_us, &effects);
    cr_assert_eq (effects.count, 1);
    const hinted_owner_list_t *owners = &effects.items[0].message->hint_report.owners;
    cr_assert_leq (owners->count, 1);
    hinted_owner_t owner = owners->count > 0 ? owners->items[0] : (hinted_owner_t){0};
    effects_clear (&effects);
    ring_destroy (&ring);
    message_destroy (&snapshot);
    return owner;
}

Test (hint_tally, only_the_first_and_the_last_hint_of_a_slot_are_news)
{
    hint_tally_t tally = {0};
    hint_tally_add (&tally, FIRST, 10);
    cr_assert_eq (s_report (&tally).node, 2);
    hint_tally_add (&tally, FIRST, 11);
    hint_tally_remove (&tally, FIRST, 10);
    cr_assert_not (tally.report_due);
    hint_tally_remove (&tally, FIRST, 11);
    cr_assert_eq (s_report (&tally).node, 0);
    hint_tally_clear (&tally);
}

Test (hint_tally, the_early_hints_end_although_new_ones_keep_coming)
{
    hint_tally_t tally = {0};
    hint_tally_add (&tally, FIRST, 10);
    hint_tally_note_return (&tally, 20);
    hint_tally_add (&tally, FIRST, 30);
    hint_tally_add (&tally, FIRST, 31);
    hint_tally_remove (&tally, FIRST, 30);
    cr_assert_eq (s_report (&tally).hinted_early, 1);
    hint_tally_remove (&tally, FIRST, 10);
    hinted_owner_t owner = s_report (&tally);
    cr_assert (owner.hinted == 1 && owner.hinted_early == 0);
    hint_tally_note_return (&tally, 40);
    cr_assert_eq (s_report (&tally).hinted_early, 1);
    hint_tally_clear (&tally);
}

Test (hint_tally, a_damaged_key_names_no_owner)
{
    hint_tally_t tally = {0};
    hint_tally_add (&tally, (slot_id_t){900, 0}, 10);
    hint_tally_add (&tally, (slot_id_t){0, LIMIT_N - 1}, 10);
    hint_tally_remove (&tally, FIRST, 10);
    cr_assert_eq (s_report (&tally).node, 0);
    hint_tally_clear (&tally);
}
