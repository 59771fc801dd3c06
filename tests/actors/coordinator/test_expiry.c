/*  test_expiry.c - puts with a ttl are accepted only when every member supports expiry. Reads use
 *  this node's clock.
 */
#include "core/capabilities.h"
#include "put_rig.h"

#define TTL_S 60u

static void s_put (rig_t *rig)
{
    request_t request = rig_put ("milk");
    GIVE (request, &request, ttl, TTL_S);
    rig_ask (rig, &request);
}

/*  Delivers node 2's capabilities from the local gossip. */
static void s_hear (rig_t *rig, uint64_t capabilities)
{
    message_t *message = message_new (MESSAGE_peers);
    peer_status_list_t *peers = &message->peers.peers;
    peers->items = memory_new (1, sizeof (peer_status_t));
    peers->items[peers->count++] = (peer_status_t){.node = 2,
                                                   .reachable = true,
                                                   .stamp = {.nonce = 7, .clock_ms = 7},
                                                   .capabilities = capabilities};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

Test (expiry, the_first_one_waits_until_it_is_written_down)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    s_hear (&rig, CAPABILITIES_KNOWN);
    s_put (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_mint), 0);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_use_capabilities), 1);
    uint64_t ends_ms = rig.drive.wall_ms + TTL_S * 1000;
    message_t *snapshot = drive_snapshot (&rig.settings, 2);
    snapshot->snapshot.identity.used = CAPABILITY_TYPES;
    snapshot->snapshot.settled = true;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, snapshot);
    rig.drive.now_us += 20 * MS;
    drive_kind (&rig.drive, EVENT_TICK);
    rig_note (&rig);
    cr_assert_eq (put_mint (&rig, 1)->ends, ends_ms, "its time counts from when it came");
    rig_close (&rig);
}

/*  Gets a key whose value ends at `ends_ms`; with a floor unless it is empty. The context of the
 *  reply, which the caller clears. */
static bytes_t s_get (rig_t *rig, uint64_t ends_ms, bytes_t floor, const char *status)
{
    dot_t made = {.actor = 10, .counter = 1};
    sibling_t sibling = {.dot = made, .value = bytes_text ("milk"), .ends = ends_ms};
    object_t object = {.context = {.vv = {&made, 1}}, .siblings = {&sibling, 1}};
    request_t request = rig_about ("get");
    if (floor.size > 0)
        GIVE (request, &request, floor, floor);
    rig_ask (rig, &request);
    rig_found (rig, 1, object_encode (&object));
    get_reply_t got;
    rig_reply (rig, &get_reply_schema, &got, status);
    context_t context = rig_context (got.context);
    cr_expect (context_covers (&context, made), "the next put replaces also what was not shown");
    context_clear (&context);
    bytes_t copy = bytes_copy (got.context.data, got.context.size);
    codec_clear (&get_reply_schema, &got);
    return copy;
}

Test (expiry, what_a_session_was_not_shown_stays_hidden_from_it)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    uint64_t ends_ms = rig.drive.wall_ms;
    bytes_t hidden = s_get (&rig, ends_ms, bytes_view (NULL, 0), "not_found");
    rig.drive.wall_ms -= 10000; /* as the clock of another node may be */
    bytes_t shown = s_get (&rig, ends_ms, bytes_view (NULL, 0), "ok");
    bytes_t again = s_get (&rig, ends_ms, hidden, "not_found");
    bytes_clear (&hidden);
    bytes_clear (&shown);
    bytes_clear (&again);
    rig_close (&rig);
}
