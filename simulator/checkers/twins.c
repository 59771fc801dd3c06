/*  twins.c - see twins.h. */
#include "twins.h"

#include <string.h>

#include "core/hash.h"
#include "core/key/witness.h"
#include "exemptions.h"
#include "inventory.h"
#include "last_write_wins.h"
#include "simulator/names.h"

static void s_note (past_write_t *change, const sibling_t *version)
{
    instant_t made = {.hlc = version->hlc, .dot = version->dot};
    bool first = change->first.dot.counter == 0;
    /* A single mint must not make a second version, however often it arrives. */
    bool again = !first && (change->sent > 1 || change->twin);
    change->doubled |= again && (made.dot.actor != change->first.dot.actor ||
                                 made.dot.counter != change->first.dot.counter);
    if (first || history_precedes (made, change->first))
        change->first = made;
    if (history_precedes (change->last, made))
        change->last = made;
}

void twins_stored (sim_t *sim, const node_t *self, const message_t *message)
{
    object_t object;
    if (message->type != MESSAGE_mint)
        return;
    const mint_t *mint = &message->mint;
    uint32_t index = last_write_wins_change (sim, mint);
    if (index == NO_CHANGE || object_decode (inventory_state (sim, self, mint), &object) != 0)
        return;
    if (mint->put_id.size == LIMIT_PUT_ID_BYTES)
        memcpy (sim->history.changes[index].minted_id, mint->put_id.data, LIMIT_PUT_ID_BYTES);
    for (size_t i = 0; i < object.siblings.count; i++) {
        const sibling_t *sibling = &object.siblings.items[i];
        if (bytes_equal (sibling->put_id, mint->put_id) &&
            bytes_equal (sibling->value, mint->value))
            s_note (&sim->history.changes[index], sibling);
    }
    object_clear (&object);
}

uint8_t twins_witnessed (uint32_t key, bytes_t context, const uint8_t *put_id)
{
    char name[32];
    context_t seen;
    unsigned fields = 0;
    context_open_or_empty (context, hash_bytes (names_key (key, name, sizeof name)), &seen,
                           &(seen_times_t){0});
    for (uint8_t field = 0; field < NAMES_FIELDS; field++) {
        dot_t dot = witness_dot (bytes_view (put_id, LIMIT_PUT_ID_BYTES), names_field (field));
        fields |= (unsigned) context_covers_in (&seen, names_field (field), dot) << field;
    }
    context_clear (&seen);
    return (uint8_t) fields;
}

void twins_answered (const sim_t *sim, const call_t *attempt, bytes_t context,
                     const uint8_t *put_id, last_ok_t *ok)
{
    if (attempt->sent_us > ok->tried_us)
        *ok = (last_ok_t){attempt->sent_us, sim->now_us,
                          twins_witnessed (attempt->key, context, put_id)};
}

void twins_read (sim_t *sim, const past_write_t *put, bytes_t context)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].lost_us >= put->sent_us) /* The node may have only the first try. */
            return;
    if (put->ok.witnessed != 0 && put->ok.acked_us == put->acked_us &&
        twins_witnessed (put->key, context, put->minted_id) == 0)
        sim_fail (sim, "witness", "a get of key-%u shows put %td without its acknowledged witness",
                  put->key, put - sim->history.changes);
}

comeback_t twins_comeback (const sim_t *sim, const past_write_t *put, const past_write_t *by)
{
    return (comeback_t){.doubled = put->doubled,
                        .latest = sim->history.latest && put->field == 0,
                        .field = put->field,
                        .tried_us = put->tried_us,
                        .ok = put->ok,
                        .witnessed = twins_witnessed (put->key, by->context, put->minted_id),
                        .removed_us = by->sent_us,
                        .deleted = by->remove};
}

const char *twins_checker (const sim_t *sim, comeback_t comeback, const char *usual)
{
    if (!comeback.doubled)
        return usual;
    last_ok_t ok = comeback.ok;
    bool early = ok.tried_us != comeback.tried_us || ok.acked_us > comeback.removed_us;
    bool missed = !(comeback.witnessed >> comeback.field & 1);
    if (exemptions_apply (sim, EXEMPT_LATEST_TWIN, comeback.latest) ||
        exemptions_apply (sim, EXEMPT_TWIN_WITHOUT_WITNESS,
                          missed && (early || (ok.witnessed >> comeback.field & 1))))
        return NULL;
    return comeback.deleted ? "resurrection-by-twin" : "false-siblings-by-twin";
}
