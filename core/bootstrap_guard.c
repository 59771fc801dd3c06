/*  bootstrap_guard.c - see bootstrap_guard.h. */
#include "bootstrap_guard.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "ring.h"
#include "row.h"

constexpr uint64_t QUIET_US = 3'000'000; /* three questions, of which two may be lost */

outlook_t bootstrap_guard_outlook (const hello_t *hello)
{
    if (hello->cluster != 0)
        return OUTLOOK_MEMBER;
    bool known = hello->outlook >= OUTLOOK_NONE && hello->outlook < OUTLOOK_UNSURE;
    return known ? hello->outlook : OUTLOOK_UNSURE;
}

void bootstrap_guard_clear (bootstrap_guard_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        bytes_clear (&self->contacts[i]);
    free (self->contacts);
    *self = (bootstrap_guard_t){0};
}

/*  The endpoint's index among the contacts; `count` if it is none. */
static size_t s_find (const bootstrap_guard_t *self, bytes_t endpoint)
{
    size_t i = 0;
    while (i < self->count && !bytes_equal (self->contacts[i], endpoint))
        i++;
    return i;
}

static void s_add (bootstrap_guard_t *self, const settings_t *settings, bytes_t endpoint)
{
    if (bytes_equal (endpoint, bytes_text (settings->gossip)) ||
        s_find (self, endpoint) < self->count || self->count == LIMIT_MEMBERS_COUNT)
        return;
    self->contacts = memory_grow (self->contacts, self->count, sizeof *self->contacts);
    self->contacts[self->count++] = bytes_copy (endpoint.data, endpoint.size);
}

static void s_drop (bootstrap_guard_t *self, bytes_t endpoint)
{
    size_t i = s_find (self, endpoint);
    if (i == self->count)
        return;
    bytes_clear (&self->contacts[i]);
    self->contacts[i] = self->contacts[--self->count];
}

bool bootstrap_guard_inherit (bootstrap_guard_t *self, const settings_t *settings,
                              const load_rows_reply_t *former)
{
    const identity_t *identity = &former->identity;
    const member_list_t *members = &former->members;
    if (identity->cluster == 0 ||
        !bytes_equal (identity->cluster_name, bytes_text (settings->cluster)) ||
        !bytes_equal (identity->node_name, bytes_text (settings->name)))
        return false;
    for (size_t i = 0; i < members->count; i++)
        if (members->items[i].node == identity->node && members->items[i].state > MEMBER_LEAVING)
            return false;
    for (size_t i = 0; i < members->count; i++)
        if (members->items[i].node != identity->node && row_member_valid (&members->items[i]) &&
            members->items[i].state <= MEMBER_LEAVING)
            s_add (self, settings, members->items[i].gossip);
    for (size_t i = 0; i < settings->seeds_count && members->count == 0; i++)
        s_add (self, settings, bytes_text (settings->seeds[i]));
    return true;
}

void bootstrap_guard_take (bootstrap_guard_t *self, const settings_t *settings,
                           const hello_t *hello, uint64_t now_us)
{
    /* Only the name must match: with another setting wrong, the cluster still exists. */
    if (!bytes_equal (hello->cluster_name, bytes_text (settings->cluster)))
        return;
    outlook_t outlook = bootstrap_guard_outlook (hello);
    if (outlook == OUTLOOK_MEMBER || outlook == OUTLOOK_UNSURE)
        s_add (self, settings, hello->gossip);
    else
        s_drop (self, hello->gossip);
    if (outlook == OUTLOOK_TOLD)
        self->told_us = now_us;
}

void bootstrap_guard_overhear (bootstrap_guard_t *self, const settings_t *settings,
                               const hello_t *hello, uint64_t now_us)
{
    outlook_t outlook = bootstrap_guard_outlook (hello);
    if (bytes_equal (hello->cluster_name, bytes_text (settings->cluster)) &&
        (outlook == OUTLOOK_TOLD || outlook == OUTLOOK_UNSURE))
        self->told_us = now_us;
}

bool bootstrap_guard_knows_cluster (const bootstrap_guard_t *self)
{
    return self->count > 0 || self->data_aside;
}

bool bootstrap_guard_permits (const bootstrap_guard_t *self, uint64_t now_us)
{
    return !bootstrap_guard_knows_cluster (self) &&
           (self->told_us == 0 || now_us - self->told_us >= QUIET_US);
}

size_t bootstrap_guard_choose (const bootstrap_guard_t *self, rng_t *rng, bytes_t *some)
{
    size_t count = MIN_OF (self->count, BOOTSTRAP_GUARD_ASKED);
    size_t first = count < self->count ? (size_t) rng_below (rng, self->count) : 0;
    for (size_t i = 0; i < count; i++)
        some[i] = self->contacts[(first + i) % self->count];
    return count;
}
