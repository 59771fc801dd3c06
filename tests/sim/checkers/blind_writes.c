/*  blind_writes.c - see blind_writes.h. */
#include "blind_writes.h"

static void s_add (shop_items_t *items, const shop_write_t *write)
{
    for (unsigned field = 0; field < NAMES_FIELDS; field++)
        items->of[field] |= ((write->puts | write->adds) >> field & 1) << write->id[1];
}

void blind_writes_sent (shop_key_t *key, shop_write_t *write)
{
    for (shop_write_t *earlier = key->writes; earlier < write; earlier++) {
        if (write->replace)
            s_add (&write->basis.covered, earlier);
        if (earlier->replace && earlier->done_us == 0)
            s_add (&earlier->basis.covered, write);
    }
}

void blind_writes_minted (sim_t *sim, const shop_write_t *write, bool removes)
{
    if (write->replace && write->done_us > 0 && removes)
        sim_fail (sim, "late-replace",
                  "write %u of key-%u replaces what its home has, %llu us after its reply",
                  write->id[1], write->id[0], (unsigned long long) (sim->now_us - write->done_us));
}

void blind_writes_replaced (const shop_key_t *key, shop_write_t *write)
{
    if (!shop_history_is_sure (key, true, write->sent_us) || write->sent > write->refused + 1)
        return;
    for (const shop_write_t *earlier = key->writes; earlier < write; earlier++)
        if (shop_history_precedes (earlier, write->sent_us))
            s_add (&write->basis.shown, earlier);
    write->basis.read_us = write->sent_us;
}
