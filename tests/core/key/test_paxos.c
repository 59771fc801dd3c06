/*  test_paxos.c - ballots merge, plain code keeps them, and a resent write finds its outcome. */
#include "tests/core/drive.h"

#include "core/key/key_expiry.h"
#include "core/key/paxos.h"
#include "core/key/witness.h"
#include "messages/minmax.h"

/*  Makes `count` revisions, numbered from 1. Revision i is of the write 100 + i. */
static bytes_t s_revisions (uint64_t count)
{
    bytes_t list = {0};
    for (uint64_t i = 1; i <= count; i++) {
        bytes_t next = revisions_add (list, (revision_tag_t){i, 7}, 100 + i);
        bytes_clear (&list);
        list = next;
    }
    return list;
}

Test (paxos, a_resend_is_settled_until_32_writes_have_followed)
{
    static const struct {
        uint64_t count;
        paxos_write_t write;
        paxos_verdict_t verdict;
    } cases[] = {
        {1, {{1, 7}, 999, true, false}, PAXOS_APPLY},
        {1, {{1, 8}, 999, false, false}, PAXOS_CHANGED},
        {1, {{1, 8}, 999, true, false}, PAXOS_OVERRULE},
        {1, {{0, 7}, 999, true, false}, PAXOS_OVERRULE},
        {0, {{1, 7}, 999, true, false}, PAXOS_OVERRULE},
        {2, {{1, 7}, 102, false, false}, PAXOS_DONE},
        {33, {{1, 7}, 102, true, false}, PAXOS_DONE},
        {33, {{1, 7}, 999, true, false}, PAXOS_CHANGED},
        {34, {{1, 7}, 102, true, false}, PAXOS_FORGOTTEN},
        {34, {{1, 7}, 999, false, false}, PAXOS_CHANGED},
        {3, {{3, 8}, 999, false, true}, PAXOS_APPLY},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        bytes_t list = s_revisions (cases[i].count);
        cr_assert_eq (paxos_judge (&cases[i].write, list, (revision_tag_t){cases[i].count, 7}),
                      cases[i].verdict, "case %zu", i);
        bytes_clear (&list);
    }
}

Test (paxos, a_state_includes_a_read_of_its_own_past)
{
    const struct {
        dot_t read;
        bool narrow, includes;
    } cases[] = {
        {{1, 4}, false, true},
        {{1, 5}, false, true},
        {{1, 6}, false, false},
        {{2, 1}, false, false},
        {{1, 5}, true, true},
        {{1, 6}, true, false},
        {{2, sibling_witness_counter (bytes_text (""))}, false, true},
    };
    object_t state = {.context.vv = {&(dot_t){1, 5}, 1}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        dot_t dot = cases[i].read;
        context_t whole = {.vv = {&dot, 1}}, scoped;
        context_restrict (&whole, bytes_text ("f"), &scoped);
        bytes_t read = context_seal (cases[i].narrow ? &scoped : &whole, 7, (seen_times_t){0});
        cr_assert_eq (paxos_includes_read (&state, read, 7), cases[i].includes, "case %zu", i);
        bytes_clear (&read);
        context_clear (&scoped);
    }
}

Test (paxos, old_revisions_are_dropped)
{
    bytes_t list = s_revisions (20);
    bytes_t later = revisions_add (list, (revision_tag_t){3600000000u, 9}, 5);
    cr_assert_eq (later.size, 32);
    cr_assert_eq (revisions_dropped (later), 20);
    cr_assert_eq (revisions_find (later, 5).digest, 9);
    bytes_clear (&later);
    bytes_clear (&list);
}

Test (paxos, ballots_merge_in_any_order)
{
    const object_t states[] = {
        {.promise_us = 3, .promise_id = 1},
        {.promise_us = 1, .accepted_us = 1, .proposal = bytes_text ("first")},
        {.promise_us = 2, .accepted_us = 2, .proposal = bytes_text ("second")},
        {.promise_us = 2, .accepted_us = 2, .revisions = bytes_text ("list")}};
    const object_t expected = {
        .promise_us = 3, .promise_id = 1, .accepted_us = 2, .revisions = bytes_text ("list")};
    for (unsigned order = 0; order < 1024; order++) {
        object_t all = {0};
        unsigned merged = 0;
        for (unsigned shift = 0; shift < 10; shift += 2) {
            all = ballot_merge (&all, &states[order >> shift & 3]);
            merged |= 1u << (order >> shift & 3);
        }
        cr_assert (merged != 15 || codec_equal (&object_schema, &all, &expected));
    }
}

Test (paxos, plain_changes_keep_the_ballots)
{
    object_t local = {.promise_us = 5, .accepted_us = 4, .proposal = bytes_text ("open")}, made[6];
    context_t none = {0}, replies[3] = {0};
    object_mint (&local, &(write_t){.context = &none, .dot = {1, 1}}, &made[0], &replies[0]);
    object_delete (&local, &none, &made[1], &replies[1]);
    object_delete_field (&local, &none, bytes_text ("field"), &made[2], &replies[2]);
    object_expire (&local, 1, &made[3]);
    object_compact (&local, &made[4]);
    key_expiry_expire (&local, 1, &made[5]);
    for (size_t i = 0; i < sizeof made / sizeof *made; i++) {
        object_t kept = ballot_keep (&made[i]);
        cr_assert (codec_equal (&object_schema, &kept, &local), "change %zu", i);
        object_clear (&made[i]);
        context_clear (&replies[i / 2]);
    }
}

/*  Returns a state with one value of this actor, and with this revision. */
static bytes_t s_revised (uint64_t actor, const char *value, uint64_t revision)
{
    bytes_t plain = drive_state (&actor, 1, bytes_text (value));
    object_t object;
    cr_assert_eq (object_decode (plain, &object), 0);
    paxos_revise (&object, 5, 1000, revision, actor);
    bytes_t state = object_encode (&object);
    object_clear (&object);
    bytes_clear (&plain);
    return state;
}

Test (paxos, a_base_has_a_proposal_only_if_that_is_newer_than_the_data)
{
    bytes_t won = s_revised (1, "won", 20);
    for (uint64_t revision = 10; revision <= 30; revision += 20) {
        bytes_t proposal = s_revised (2, "proposed", revision);
        object_t seen, base;
        cr_assert_eq (object_decode (won, &seen), 0);
        seen.proposal = bytes_lend (proposal);
        paxos_base (&seen, &base);
        cr_assert_eq (base.siblings.count, revision > 20 ? 2 : 1);
        cr_assert_eq (revisions_last (base.revisions), MAX_OF (revision, 20));
        object_clear (&base);
        object_clear (&seen);
        bytes_clear (&proposal);
    }
    bytes_clear (&won);
}

Test (paxos, an_open_proposal_brings_no_replaced_value_back)
{
    dot_t replaced = {1, 1};
    bytes_t old = s_revised (replaced.actor, "old", 10);
    bytes_t new = drive_state (&(uint64_t){2}, 1, bytes_text ("new"));
    object_t seen, base;
    cr_assert_eq (object_decode (new, &seen), 0);
    context_add (&seen.context, replaced);
    seen.proposal = bytes_lend (old);
    object_forget (&seen, &(dot_list_t){&replaced, 1}, &seen.context);
    paxos_base (&seen, &base);
    cr_assert_eq (base.siblings.count, 1);
    object_clear (&base);
    object_clear (&seen);
    bytes_clear (&new);
    bytes_clear (&old);
}

/*  The delete of a value without a put_id leaves the context as it is. */
Test (paxos, a_delete_changes_the_tag)
{
    sibling_t value = {.dot = {7, 1}, .value = bytes_text ("milk")};
    object_t before = {.context.vv = {&value.dot, 1}, .siblings = {&value, 1}};
    object_t after = {.context = before.context};
    revision_tag_t tags[] = {paxos_tag (&before, 5, 1000), paxos_tag (&after, 5, 1000)};
    cr_assert_neq (memcmp (&tags[0], &tags[1], sizeof tags[0]), 0);
}
