/*  test_dual_writes.c - a moving slot, at its old and its new replica. A write is acknowledged only
 *  when both have stored it, and the new replica answers no requests.
 */
#include <stdio.h>

#include "replica_rig.h"

#define PARTITIONS 4u /* of which slot s is with node (partition + s) % 4 + 1 */
#define OURS 0u       /* this node owns slot 0 of this partition */
#define TAKER 4u      /* and is to go to this node */
#define THEIRS 1u     /* slot 0 of this partition moves from the peer to this node */
#define TAKER_NONCE 40u

/*  A key of that partition. */
static bytes_t s_key (uint32_t partition, char text[32])
{
    for (unsigned i = 0;; i++) {
        snprintf (text, 32, "key%u", i);
        if (ring_partition (PARTITIONS, hash_bytes (bytes_text (text))) == partition)
            return bytes_text (text);
    }
}

/*  Delivers gossip's view of the peers. */
static void s_peers (rig_t *rig, bool reachable, uint64_t nonce)
{
    message_t *message = message_new (MESSAGE_peers);
    peer_status_list_t *peers = &message->peers.peers;
    peers->items = memory_new (3, sizeof *peers->items);
    for (uint64_t node = 2; node <= 4; node++)
        peers->items[peers->count++] = (peer_status_t){
            .node = node,
            .reachable = node != TAKER || reachable,
            .stamp = {.nonce = node == TAKER ? nonce : node, .clock_ms = rig->drive.now_us / 1000}};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

static void s_open (rig_t *rig)
{
    rig_open_wide (rig, DURABILITY_BATCH, PARTITIONS);
    drive_message (&rig->drive, 0, ROLE_GOSSIP, drive_snapshot (&rig->settings, 4));
    s_peers (rig, true, TAKER_NONCE);
}

/*  Row 2 makes the taker the pending owner of this node's slot 0. */
static void s_open_dual (rig_t *rig)
{
    s_open (rig);
    rig_persist (rig, (slot_t){.partition = OURS, .version = 2, .owner = 1, .pending = TAKER});
}

static message_t *s_replicate (uint32_t partition, uint64_t actor, uint64_t request)
{
    char text[32];
    bytes_t key = s_key (partition, text);
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.request = request;
    message->replicate.key = bytes_copy (key.data, key.size);
    message->replicate.state = drive_state (&actor, 1, bytes_text ("v"));
    return message;
}

static message_t *s_mint (rig_t *rig, bool state_wanted)
{
    char text[32];
    bytes_t key = s_key (OURS, text);
    message_t *mint = rig_mint (rig, "v", &NOTHING);
    bytes_clear (&mint->mint.key);
    mint->mint.key = bytes_copy (key.data, key.size);
    mint->mint.state_wanted = state_wanted;
    return mint;
}

/*  The only forward of the last step: to the taker's replica. */
static const replicate_t *s_forward (rig_t *rig)
{
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_replicate), 1);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_replicate, 0);
    cr_assert_eq (effect->to.node, TAKER);
    cr_assert_eq (effect->to.role, ROLE_REPLICA);
    cr_assert_not (effect->message->replicate.hint);
    return &effect->message->replicate;
}

/*  Carries out a write, up to its commit, and gives the request of its forward. */
static uint64_t s_write (rig_t *rig, message_t *message)
{
    rig_ask (rig, message);
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_replicate), 0, "not before the commit");
    drive_kind (&rig->drive, EVENT_DRAINED);
    return s_forward (rig)->request;
}

/*  Delivers the taker's reply to a forward. */
static void s_answer_as (rig_t *rig, uint64_t node, uint64_t request, result_t result)
{
    message_t *reply = message_new (MESSAGE_replicate_reply);
    reply->replicate_reply.request = request;
    reply->replicate_reply.result = result;
    drive_message (&rig->drive, node, ROLE_REPLICA, reply);
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_replicate_reply), 0);
    drive_kind (&rig->drive, EVENT_DRAINED);
}

static void s_answer (rig_t *rig, uint64_t request, result_t result)
{
    s_answer_as (rig, TAKER, request, result);
}

/*  Acknowledgements that the last step let go. */
static size_t s_acks (const rig_t *rig)
{
    return drive_sent_count (&rig->drive, MESSAGE_replicate_reply) +
           drive_sent_count (&rig->drive, MESSAGE_mint_reply);
}

static void s_flush (rig_t *rig)
{
    rig_synced (rig, store_sequence (rig->store));
}

/*  Nothing is acknowledged. Returns how many forwards were sent. */
static size_t s_silent_for (rig_t *rig, uint64_t us)
{
    size_t forwards = 0;
    for (uint64_t spent = 0; spent < us; spent += 100 * MS) {
        drive_tick (&rig->drive, 100 * MS);
        cr_assert_eq (s_acks (rig), 0);
        drive_kind (&rig->drive, EVENT_DRAINED);
        cr_assert_eq (s_acks (rig), 0);
        forwards += drive_sent_count (&rig->drive, MESSAGE_replicate);
        s_flush (rig);
        cr_assert_eq (s_acks (rig), 0);
    }
    return forwards;
}

static size_t s_waiting (const rig_t *rig)
{
    return ((const replica_t *) rig->drive.core)->forwards.count;
}

/* ---- at the owner ---- */

Test (dual_writes, an_acknowledgement_waits_for_the_other)
{
    rig_t rig;
    s_open_dual (&rig);
    uint64_t request = s_write (&rig, s_replicate (OURS, 7, 5));
    const replicate_t *forward = s_forward (&rig);
    char text[32];
    cr_assert (bytes_equal (forward->key, s_key (OURS, text)));
    cr_assert_eq (forward->slot, 0);
    cr_assert_eq (forward->stamp.nonce, TAKER_NONCE);
    cr_assert_eq (forward->versions.count, 3);
    cr_assert_eq (forward->versions.items[0].version, 2);
    cr_assert_eq (forward->versions.items[1].version, 1);
    object_t object;
    cr_assert_eq (object_decode (forward->state, &object), 0);
    cr_assert_eq (object.siblings.count, 1);
    object_clear (&object);
    s_flush (&rig);
    cr_assert_eq (s_acks (&rig), 0, "it is on one disk only");
    s_silent_for (&rig, 300 * MS);
    s_answer (&rig, request, RESULT_STORED);
    const replicate_reply_t *reply = &rig_only (&rig, MESSAGE_replicate_reply)->replicate_reply;
    cr_assert_eq (reply->request, 5);
    cr_assert_eq (reply->result, RESULT_STORED);
    cr_assert_eq (reply->version, 2);
    cr_assert_eq (s_waiting (&rig), 0);
    rig_close (&rig);
}

Test (dual_writes, and_for_our_own_disk)
{
    rig_t rig;
    s_open_dual (&rig);
    uint64_t request = s_write (&rig, s_replicate (OURS, 7, 5));
    s_answer (&rig, request, RESULT_STORED);
    cr_assert_eq (s_acks (&rig), 0, "our own disk is slower");
    s_flush (&rig);
    cr_assert_eq (s_acks (&rig), 1);
    rig_close (&rig);
}

Test (dual_writes, a_mint_is_forwarded_as_the_state_that_it_made)
{
    for (int wanted = 0; wanted < 2; wanted++) {
        rig_t rig;
        s_open_dual (&rig);
        uint64_t request = s_write (&rig, s_mint (&rig, wanted));
        cr_assert_eq (s_acks (&rig), (size_t) wanted, "the state leaves at the commit");
        object_t object;
        cr_assert_eq (object_decode (s_forward (&rig)->state, &object), 0);
        cr_assert_eq (object.siblings.count, 1);
        cr_assert (bytes_equal (object.siblings.items[0].value, bytes_text ("v")));
        object_clear (&object);
        if (wanted)
            cr_assert_not (
                drive_sent (&rig.drive, MESSAGE_mint_reply, 0)->message->mint_reply.durable);
        s_flush (&rig);
        cr_assert_eq (s_acks (&rig), 0);
        s_answer (&rig, request, RESULT_STORED);
        cr_assert_eq (s_acks (&rig), 1);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate_reply), (size_t) wanted);
        rig_close (&rig);
    }
}

/*  The taker may lack a state that the owner has long had. */
Test (dual_writes, what_changes_nothing_here_is_forwarded_too)
{
    rig_t rig;
    s_open (&rig);
    rig_ask (&rig, s_replicate (OURS, 7, 5));
    drive_kind (&rig.drive, EVENT_DRAINED);
    s_flush (&rig);
    cr_assert_eq (s_acks (&rig), 1);
    rig_persist (&rig, (slot_t){.partition = OURS, .version = 2, .owner = 1, .pending = TAKER});
    uint64_t request = s_write (&rig, s_replicate (OURS, 7, 6));
    s_flush (&rig);
    cr_assert_eq (s_acks (&rig), 0);
    s_answer (&rig, request, RESULT_STORED);
    cr_assert_eq (s_acks (&rig), 1);
    rig_close (&rig);
}

Test (dual_writes, other_slots_go_on_as_ever)
{
    rig_t rig;
    s_open_dual (&rig);
    message_t *other = s_replicate (3, 7, 5);
    other->replicate.slot = 1; /* also owned, but not moving */
    message_t *hint = s_replicate (OURS, 7, 6);
    hint->replicate.slot = 1;
    hint->replicate.hint = true;
    rig_ask (&rig, other);
    rig_ask (&rig, hint);
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 0);
    s_flush (&rig);
    cr_assert_eq (s_acks (&rig), 2);
    rig_close (&rig);
}

Test (dual_writes, a_forward_that_gets_lost_is_read_and_sent_again)
{
    rig_t rig;
    s_open_dual (&rig);
    uint64_t first = s_write (&rig, s_replicate (OURS, 7, 5));
    uint64_t second = s_write (&rig, s_replicate (OURS, 8, 6));
    cr_assert_neq (first, second);
    s_flush (&rig);
    s_peers (&rig, true, TAKER_NONCE + 1); /* it is another process now */
    drive_tick (&rig.drive, 400 * MS);
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 0, "so soon");
    drive_tick (&rig.drive, 100 * MS);
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 2);
    for (size_t i = 0; i < 2; i++) {
        const replicate_t *again =
            &drive_sent (&rig.drive, MESSAGE_replicate, i)->message->replicate;
        cr_assert (again->request == first || again->request == second);
        cr_assert_eq (again->stamp.nonce, TAKER_NONCE + 1);
        object_t object;
        cr_assert_eq (object_decode (again->state, &object), 0);
        cr_assert_eq (object.siblings.count, 2, "all that is there by now");
        object_clear (&object);
    }
    s_answer (&rig, second, RESULT_STORED);
    cr_assert_eq (s_acks (&rig), 1);
    s_answer (&rig, second, RESULT_STORED);
    cr_assert_eq (s_acks (&rig), 0, "once is enough");
    s_answer (&rig, first, RESULT_STORED);
    cr_assert_eq (s_acks (&rig), 1);
    drive_tick (&rig.drive, 2000 * MS);
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 0);
    rig_close (&rig);
}

Test (dual_writes, a_large_forward_has_time_for_a_slow_link)
{
    static const uint8_t value[1000000];
    rig_t rig;
    s_open_dual (&rig);
    message_t *message = s_replicate (OURS, 7, 5);
    bytes_clear (&message->replicate.state);
    message->replicate.state = drive_state ((uint64_t[]){7}, 1, bytes_view (value, sizeof value));
    rig_ask (&rig, message);
    drive_kind (&rig.drive, EVENT_DRAINED);
    for (unsigned ms = 500; ms <= 1500; ms += 500) {
        drive_tick (&rig.drive, 500 * MS);
        drive_kind (&rig.drive, EVENT_DRAINED);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), ms == 1500);
    }
    rig_close (&rig);
}

Test (dual_writes, nothing_is_sent_again_to_who_cannot_be_reached)
{
    rig_t rig;
    s_open_dual (&rig);
    uint64_t request = s_write (&rig, s_replicate (OURS, 7, 5));
    s_peers (&rig, false, TAKER_NONCE);
    cr_assert_eq (s_silent_for (&rig, 3000 * MS), 0);
    s_peers (&rig, true, TAKER_NONCE);
    drive_tick (&rig.drive, 500 * MS);
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (s_forward (&rig)->request, request);
    rig_close (&rig);
}

/*  It does not know the row yet. */
Test (dual_writes, a_forward_that_is_refused_is_sent_again_soon)
{
    rig_t rig;
    s_open_dual (&rig);
    uint64_t request = s_write (&rig, s_replicate (OURS, 7, 5));
    s_flush (&rig);
    s_answer (&rig, request, RESULT_REFUSED);
    s_flush (&rig);
    cr_assert_eq (s_acks (&rig), 0);
    drive_tick (&rig.drive, 100 * MS);
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (s_forward (&rig)->request, request);
    s_answer (&rig, request, RESULT_STORED);
    cr_assert_eq (s_acks (&rig), 1);
    rig_close (&rig);
}

Test (dual_writes, only_the_taker_s_word_counts)
{
    rig_t rig;
    s_open_dual (&rig);
    uint64_t request = s_write (&rig, s_replicate (OURS, 7, 5));
    s_flush (&rig);
    s_answer_as (&rig, PEER, request, RESULT_STORED);
    s_answer_as (&rig, 0, request, RESULT_STORED);
    s_answer (&rig, request + LIMIT_FORWARDS_COUNT, RESULT_STORED);
    s_answer (&rig, request + 1, RESULT_STORED);
    s_answer (&rig, 0, RESULT_STORED);
    s_flush (&rig);
    cr_assert_eq (s_acks (&rig), 0);
    cr_assert_eq (s_waiting (&rig), 1);
    rig_close (&rig);
}

/*  The move completes, is cancelled, or continues under another row. The coordinator retries. */
Test (dual_writes, a_change_of_the_row_drops_what_waits)
{
    const slot_t rows[] = {
        {.partition = OURS, .version = 3, .owner = TAKER},
        {.partition = OURS, .version = 3, .owner = 1},
        {.partition = OURS, .version = 4, .owner = 1, .pending = TAKER},
        {.partition = OURS, .version = 4, .owner = 1, .pending = 3},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        for (int by_snapshot = 0; by_snapshot < 2; by_snapshot++) {
            rig_t rig;
            s_open_dual (&rig);
            uint64_t request = s_write (&rig, s_replicate (OURS, 7, 5));
            s_flush (&rig);
            if (by_snapshot) {
                message_t *snapshot = drive_snapshot (&rig.settings, 4);
                snapshot->snapshot.slots.items[0] = rows[i];
                snapshot->snapshot.version = ring_sum (&snapshot->snapshot);
                drive_message (&rig.drive, 0, ROLE_GOSSIP, snapshot);
            } else
                rig_persist (&rig, rows[i]);
            cr_assert_eq (s_waiting (&rig), 0);
            s_answer (&rig, request, RESULT_STORED);
            cr_assert_eq (s_silent_for (&rig, 1000 * MS), 0);
            rig_close (&rig);
        }
}

Test (dual_writes, who_has_given_a_slot_away_refuses)
{
    rig_t rig;
    s_open_dual (&rig);
    rig_persist (&rig, (slot_t){.partition = OURS, .version = 3, .owner = TAKER});
    message_t *late = s_replicate (OURS, 7, 5);
    late->replicate.versions = rig_versions (2, 1, 1);
    rig_ask (&rig, late);
    const replicate_reply_t *reply = &rig_only (&rig, MESSAGE_replicate_reply)->replicate_reply;
    cr_assert_eq (reply->result, RESULT_REFUSED);
    cr_assert_eq (reply->rows.count, 3);
    cr_assert_eq (reply->rows.items[0].owner, TAKER);
    rig_close (&rig);
}

Test (dual_writes, so_many_wait_and_no_more)
{
    rig_t rig;
    s_open_dual (&rig);
    uint64_t request = 0;
    for (unsigned i = 0; i < LIMIT_FORWARDS_COUNT; i++)
        request = s_write (&rig, s_replicate (OURS, 7, i));
    cr_assert_eq (s_waiting (&rig), LIMIT_FORWARDS_COUNT);
    rig_ask (&rig, s_replicate (OURS, 7, 5));
    drive_kind (&rig.drive, EVENT_DRAINED);
    s_flush (&rig);
    cr_assert_eq (s_acks (&rig), 0);
    cr_assert_eq (s_waiting (&rig), LIMIT_FORWARDS_COUNT);
    for (unsigned i = 0; i < LIMIT_FORWARDS_COUNT; i++) {
        s_answer (&rig, request - i, RESULT_STORED);
        cr_assert_eq (s_acks (&rig), 1);
    }
    cr_assert_eq (s_waiting (&rig), 0);
    rig_close (&rig);
}

/* ---- at the receiving replica ---- */

static void s_await (rig_t *rig, uint64_t version, uint64_t owner, uint64_t pending)
{
    rig_persist (
        rig, (slot_t){.partition = THEIRS, .version = version, .owner = owner, .pending = pending});
}

static result_t s_stored (rig_t *rig)
{
    message_t *message = s_replicate (THEIRS, 7, 5);
    rig_stamp (rig, message);
    rig_message (rig, PEER, ROLE_REPLICA, message);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_replicate_reply, 0);
    if (effect == NULL) {
        drive_kind (&rig->drive, EVENT_DRAINED);
        cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_replicate_reply), 0,
                      "not before it is on disk");
        s_flush (rig);
        effect = drive_sent (&rig->drive, MESSAGE_replicate_reply, 0);
    }
    cr_assert_not_null (effect);
    return effect->message->replicate_reply.result;
}

static result_t s_found (rig_t *rig)
{
    char text[32];
    rig_ask (rig, rig_read (rig, (const char *) s_key (THEIRS, text).data));
    return rig_only (rig, MESSAGE_read_reply)->read_reply.result;
}

static bool s_shows (rig_t *rig, uint64_t node)
{
    message_t *roots = message_new (MESSAGE_roots);
    roots->roots.request = 9;
    roots->roots.ids.items = memory_new (1, sizeof (slot_id_t));
    roots->roots.ids.items[0] = (slot_id_t){.partition = THEIRS, .slot = 0};
    roots->roots.ids.count = 1;
    rig_message (rig, node, ROLE_ANTIENTROPY, roots);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_roots_reply, 0);
    cr_assert_not_null (effect);
    return effect->message->roots_reply.roots.items[0].served;
}

Test (dual_writes, a_slot_that_comes_takes_states_and_answers_nothing)
{
    rig_t rig;
    s_open (&rig);
    cr_assert_eq (s_stored (&rig), RESULT_REFUSED, "it knows of no move");
    s_await (&rig, 2, PEER, 1);
    cr_assert_eq (s_stored (&rig), RESULT_STORED);
    cr_assert_eq (s_found (&rig), RESULT_REFUSED);
    message_t *mint = s_mint (&rig, true);
    char text[32];
    bytes_t key = s_key (THEIRS, text);
    bytes_clear (&mint->mint.key);
    mint->mint.key = bytes_copy (key.data, key.size);
    rig_refused (&rig, mint, STATUS_UNAVAILABLE);
    cr_assert_not (s_shows (&rig, PEER));
    cr_assert (s_shows (&rig, 0), "to our own anti-entropy, which copies the rest");
    s_await (&rig, 3, 1, 0);
    cr_assert_eq (s_found (&rig), RESULT_FOUND);
    cr_assert (s_shows (&rig, PEER));
    rig_close (&rig);
}

Test (dual_writes, a_move_that_was_given_up_takes_nothing_more)
{
    rig_t rig;
    s_open (&rig);
    s_await (&rig, 2, PEER, 1);
    cr_assert_eq (s_stored (&rig), RESULT_STORED);
    s_await (&rig, 3, PEER, 0);
    cr_assert_eq (s_stored (&rig), RESULT_REFUSED);
    cr_assert_eq (s_found (&rig), RESULT_REFUSED);
    rig_close (&rig);
}
