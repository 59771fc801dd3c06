/*  test_floors.c - a floor stays useful after its key has expired and was purged. */
#include "core/capabilities.h"
#include "core/hlc.h"
#include "put_rig.h"

constexpr uint64_t TTL_S = 60;
#define NEVER 0u

static const dot_t SEEN = {.actor = 10, .counter = 1};

static uint64_t s_expires (bytes_t blob)
{
    context_t context;
    seen_times_t seen;
    cr_assert_eq (context_open (blob, hash_bytes (bytes_text (KEY)), &context, &seen), 0);
    context_clear (&context);
    return seen.expires;
}

static bytes_t s_seal (seen_times_t times)
{
    dot_t dot = SEEN;
    return context_seal (&(context_t){.vv = {&dot, 1}}, hash_bytes (bytes_text (KEY)), times);
}

/*  Returns a state with this one version, or no bytes if it has no dot. */
static bytes_t s_state (sibling_t version)
{
    if (version.dot.actor == 0)
        return bytes_view (NULL, 0);
    return object_encode (&(object_t){.context.vv = {&version.dot, 1}, .siblings = {&version, 1}});
}

Test (floors, a_lapsed_one_is_met_by_a_majority_without_earlier_versions)
{
    const uint64_t hlc = hlc_at (1000, 0);
    const struct {
        const char *name;
        int64_t expires_in_ms;
        sibling_t found;
        uint64_t answers;
        bool stale;
    } cases[] = {{"purged", 0, {.hlc = 0}, 2, false},
                 {"written anew", 0, {.dot = {11, 1}, .hlc = hlc + 1}, 2, false},
                 {"an older value", 0, {.dot = {11, 1}, .hlc = hlc}, 3, true},
                 {"not expired", 1, {.hlc = 0}, 3, true}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        rig_t rig;
        get_reply_t got;
        rig_open (&rig, 3, 1, 2);
        bytes_t floor = s_seal ((seen_times_t){
            .hlc = hlc, .expires = rig.drive.wall_ms + (uint64_t) cases[i].expires_in_ms});
        request_t request = rig_about ("get");
        GIVE (request, &request, floor, floor);
        rig_ask (&rig, &request);
        for (uint64_t node = 1; node <= cases[i].answers; node++) {
            cr_assert_not (rig_answered (&rig), "%s", cases[i].name);
            rig_found (&rig, node, s_state (cases[i].found));
        }
        rig_reply (&rig, &get_reply_schema, &got, cases[i].found.hlc > 0 ? "ok" : "not_found");
        context_t context = rig_context (got.context);
        cr_assert_eq (got.stale, cases[i].stale, "%s", cases[i].name);
        cr_assert_eq (context_covers (&context, SEEN), !got.stale, "%s", cases[i].name);
        context_clear (&context);
        codec_clear (&get_reply_schema, &got);
        bytes_clear (&floor);
        rig_close (&rig);
    }
}

Test (floors, the_context_of_a_read_has_the_last_expiry_time)
{
    dot_t dot = SEEN;
    const uint64_t ends_ms = 4000000000000;
    const struct {
        bytes_t state;
        uint64_t expires;
    } cases[] = {{s_state ((sibling_t){.dot = SEEN, .ends = ends_ms}), ends_ms},
                 {s_state ((sibling_t){.dot = SEEN}), NEVER},
                 {object_encode (&(object_t){.context.vv = {&dot, 1}}), SEEN_NOTHING_ALIVE}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        rig_t rig;
        get_reply_t got;
        rig_open (&rig, 1, 1, 1);
        request_t request = rig_about ("get");
        rig_ask (&rig, &request);
        rig_found (&rig, 1, cases[i].state);
        rig_reply (&rig, &get_reply_schema, &got, i < 2 ? "ok" : "not_found");
        cr_assert_eq (s_expires (got.context), cases[i].expires, "case %zu", i);
        codec_clear (&get_reply_schema, &got);
        rig_close (&rig);
    }
}

Test (floors, the_context_of_a_write_has_the_last_expiry_time_of_what_it_leaves)
{
    const uint64_t read_ms = 4000000000000, own_ms = 2;
    const struct {
        const char *op, *field;
        uint32_t ttl;
        uint64_t read, expires;
    } cases[] = {{"put", NULL, TTL_S, NEVER, own_ms},
                 {"put", NULL, 0, read_ms, NEVER},
                 {"put", "f", TTL_S, read_ms, read_ms},
                 {"put", "f", TTL_S, NEVER, NEVER},
                 {"delete", NULL, 0, NEVER, SEEN_NOTHING_ALIVE},
                 {"delete", "f", 0, read_ms, read_ms},
                 {"delete", "f", 0, NEVER, NEVER}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        rig_t rig;
        write_reply_t written;
        rig_open (&rig, 1, 1, 1);
        message_t *ring = drive_snapshot (&rig.settings, 1);
        ring->snapshot.identity.used = CAPABILITIES_KNOWN;
        drive_message (&rig.drive, 0, ROLE_GOSSIP, ring);
        bytes_t context = s_seal ((seen_times_t){.expires = cases[i].read});
        request_t request = cases[i].op[0] == 'p' ? rig_put ("milk") : rig_about ("delete");
        GIVE (request, &request, context, context);
        if (cases[i].field != NULL)
            GIVE (request, &request, field, bytes_text (cases[i].field));
        if (cases[i].ttl > 0)
            GIVE (request, &request, ttl, cases[i].ttl);
        rig_ask (&rig, &request);
        uint64_t ends_ms = put_mint (&rig, 1)->ends;
        put_minted (&rig, 1, false);
        rig_reply (&rig, &write_reply_schema, &written, "ok");
        cr_assert_eq (s_expires (written.context),
                      cases[i].expires == own_ms ? ends_ms : cases[i].expires, "case %zu", i);
        codec_clear (&write_reply_schema, &written);
        bytes_clear (&context);
        rig_close (&rig);
    }
}
