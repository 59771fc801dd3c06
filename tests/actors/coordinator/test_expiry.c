/*  test_expiry.c - puts with a ttl are accepted only when every member supports expiry. Reads use
 *  this node's clock.
 */
#include "put_rig.h"

constexpr uint64_t TTL_S = 60;

static void s_put (rig_t *rig)
{
    request_t request = rig_put ("milk");
    GIVE (request, &request, ttl, TTL_S);
    rig_ask (rig, &request);
}

Test (expiry, a_ttl_counts_from_when_the_write_came)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    s_put (&rig);
    cr_assert_eq (put_mint (&rig, 1)->ends, rig.drive.wall_ms + TTL_S * 1000);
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
