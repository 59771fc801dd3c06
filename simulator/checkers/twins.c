/*  twins.c - see twins.h. */
#include "twins.h"

#include "core/object.h"
#include "inventory.h"
#include "last_write_wins.h"

static void s_note (past_write_t *change, const sibling_t *version)
{
    instant_t made = {.hlc = version->hlc, .dot = version->dot};
    bool first = change->first.dot.counter == 0;
    /* One mint, however often it arrives, has no excuse for a second version. */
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
    for (size_t i = 0; i < object.siblings.count; i++) {
        const sibling_t *sibling = &object.siblings.items[i];
        if (bytes_equal (sibling->put_id, mint->put_id) &&
            bytes_equal (sibling->value, mint->value))
            s_note (&sim->history.changes[index], sibling);
    }
    object_clear (&object);
}

comeback_t twins_comeback (const sim_t *sim, const past_write_t *put, const past_write_t *by)
{
    return (comeback_t){.doubled = put->doubled,
                        .latest = sim->history.latest && put->field == 0,
                        .tried_us = put->tried_us,
                        .removed_us = by->sent_us,
                        .deleted = by->remove};
}

const char *twins_checker (comeback_t comeback, const char *usual)
{
    if (!comeback.doubled)
        return usual;
    if (comeback.latest || comeback.tried_us > comeback.removed_us)
        return NULL;
    return comeback.deleted ? "resurrection-by-twin" : "false-siblings-by-twin";
}
