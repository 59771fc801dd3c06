/*  one_server.c - see one_server.h. */
#include "one_server.h"

#include "messages/minmax.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/clocks.h"

constexpr uint64_t APART_US = 2'000; /* writes that are so far apart have different times */

/*  The item's own end; 0: the server does not have it. */
static uint64_t s_ends (const shop_server_t *self, unsigned field, unsigned number)
{
    return self->items.of[field] >> number & 1 ? self->ends_ms[field][number] : 0;
}

/*  The last own end of the items in these fields; 0: there are none. */
static uint64_t s_last (const shop_server_t *self, unsigned fields)
{
    uint64_t last_ms = 0;
    for (unsigned field = 0; field < NAMES_FIELDS; field++)
        for (unsigned i = 0; (fields >> field & 1) && i < SHOP_WRITES_MAX; i++)
            if (s_ends (self, field, i) > last_ms)
                last_ms = s_ends (self, field, i);
    return last_ms;
}

static bool s_is_over (const shop_server_t *self, uint64_t wall_ms)
{
    return self->end_ms != SHOP_NEVER && MIN_OF (self->end_ms, s_last (self, SHOP_ALL)) <= wall_ms;
}

/*  Whether an item of these fields ends after `from_ms`, and by `to_ms`. */
static bool s_ends_within (const shop_server_t *self, unsigned fields, uint64_t from_ms,
                           uint64_t to_ms)
{
    for (unsigned field = 0; field < NAMES_FIELDS; field++)
        for (unsigned i = 0; (fields >> field & 1) && i < SHOP_WRITES_MAX; i++)
            if (s_ends (self, field, i) > from_ms && s_ends (self, field, i) <= to_ms)
                return true;
    return false;
}

/*  Whether a request that reads a quorum of owners has one legal outcome. With a clock that is
 *  behind, it may or may not find what the owners remove. */
static bool s_is_decided (const sim_t *sim, const shop_key_t *key, uint64_t sent_us,
                          uint64_t wall_ms)
{
    const shop_server_t *self = &key->server;
    const shop_write_t *last = self->last;
    uint64_t passed_ms = clocks_passed_ms (sim);
    bool overlaps = last != NULL && (last->acked_us == 0 || last->acked_us >= sent_us);
    bool behind = wall_ms < self->began_ms || s_ends_within (self, SHOP_ALL, wall_ms, passed_ms) ||
                  (self->end_ms > wall_ms && self->end_ms <= passed_ms);
    return !self->left && shop_history_is_sure (key, true, sent_us) &&
           !exemptions_apply (sim, EXEMPT_RACED_KEY, overlaps) &&
           !exemptions_apply (sim, EXEMPT_WEAK_QUORUM, last != NULL && !last->by_owners) &&
           !exemptions_apply (sim, EXEMPT_WRONG_CLOCK, behind);
}

/* ---- writes ---- */

/*  Whether it is a put that removes the end of a key without fields. */
static bool s_is_plain (const shop_write_t *write)
{
    return write->op == OP_PUT && write->puts == SHOP_OWN && !write->keep_ttl &&
           write->basis.context.size > 0 && !write->basis.has_fields;
}

static bool s_can_follow (const sim_t *sim, const shop_key_t *key, const shop_write_t *write,
                          const shop_mint_t *mint)
{
    const shop_basis_t *basis = &write->basis;
    bool fresh =
        basis->mints == key->mints && ((write->puts | write->deletes) & ~basis->fields) == 0;
    return s_is_decided (sim, key, write->sent_us, mint->wall_ms) &&
           !exemptions_apply (sim, EXEMPT_WEAK_QUORUM, mint->weak || basis->weak) &&
           !exemptions_apply (sim, EXEMPT_RACED_KEY,
                              write->mints > 0 || (basis->context.size > 0 && !fresh)) &&
           !exemptions_apply (sim, EXEMPT_UNINFORMED_HOME, mint->uninformed);
}

/*  The own end of the value that the write puts. `expires`: the key is alive, and has an end. */
static uint64_t s_value_end (const shop_key_t *key, const shop_write_t *write, unsigned field,
                             uint64_t wall_ms, bool expires)
{
    if (!write->keep_ttl)
        return write->value_end.ttl_ms > 0 ? write->value_end.at_ms : SHOP_NEVER;
    uint64_t last_ms = 0;
    for (unsigned i = 0; i < key->count; i++)
        if ((key->writes[i].puts >> field & 1) && s_ends (&key->server, field, i) > last_ms)
            last_ms = s_ends (&key->server, field, i);
    if (last_ms > wall_ms)
        return last_ms;
    return !expires && write->basis.ends_ms > 0 ? write->basis.ends_ms : SHOP_NEVER;
}

static void s_write_field (const sim_t *sim, shop_key_t *key, const shop_write_t *write,
                           unsigned field, uint64_t wall_ms, bool expires)
{
    shop_server_t *self = &key->server;
    bool puts = write->puts >> field & 1;
    uint64_t ends_ms = puts ? s_value_end (key, write, field, wall_ms, expires) : SHOP_NEVER;
    if ((write->basis.context.size > 0 || write->replace) &&
        (puts || (write->deletes >> field & 1)))
        self->items.of[field] = 0;
    for (unsigned i = 0; field == 0 && i < key->count; i++)
        if (sim->history.latest && puts && (key->writes[i].puts & SHOP_OWN))
            self->items.of[0] &= ~(1u << i);
        else if (write->key_end.ttl_ms > 0 && self->ends_ms[0][i] > wall_ms)
            self->ends_ms[0][i] = SHOP_NEVER;
    if (puts || (write->adds >> field & 1))
        self->items.of[field] |= 1u << write->id[1];
    self->ends_ms[field][write->id[1]] = ends_ms;
}

void one_server_write (sim_t *sim, shop_key_t *key, const shop_write_t *write,
                       const shop_mint_t *mint)
{
    shop_server_t *self = &key->server;
    uint64_t wall_ms = mint->wall_ms;
    self->left = !s_can_follow (sim, key, write, mint);
    bool renews = write->op == OP_EXPIRE || write->op == OP_PERSIST;
    if (renews && !self->left && MIN_OF (s_last (self, SHOP_ALL), self->end_ms) <= wall_ms)
        sim_fail (sim, "key-end", "write %u renews key-%u, which one server does not have",
                  write->id[1], write->id[0]);
    bool expired = self->end_ms <= wall_ms || write->basis.expired;
    /* A writer that has seen the key alive keeps its expiry time, even if the key is empty now. */
    if (expired || write->basis.over ||
        (write->basis.context.size == 0 && s_is_over (self, wall_ms)))
        *self = (shop_server_t){.left = self->left,
                                .anew = !renews,
                                .end_ms = SHOP_NEVER,
                                .began_ms = expired ? self->end_ms : self->began_ms};
    else
        self->anew = false;
    self->last = write;
    bool expires = self->end_ms != SHOP_NEVER && !s_is_over (self, wall_ms);
    for (unsigned field = 0; field < NAMES_FIELDS; field++)
        s_write_field (sim, key, write, field, wall_ms, expires);
    if (write->key_end.ttl_ms > 0)
        self->end_ms = write->key_end.at_ms;
    else if (s_is_plain (write) || (write->deletes == SHOP_ALL && !write->keep_ttl))
        self->end_ms = SHOP_NEVER;
}

void one_server_count (sim_t *sim, const shop_write_t *write, unsigned field, int64_t count)
{
    const shop_key_t *key = shop_history_key (sim, write->id[0]);
    const shop_server_t *self = &key->server;
    /* The reply to a resend has the count of a later moment. */
    if (self->left || self->last != write || self->end_ms <= clocks_reached_ms (sim))
        return;
    int64_t sum = 0;
    for (unsigned i = 0; i < key->count; i++)
        if ((key->writes[i].adds >> field & 1) && s_ends (self, field, i) > 0)
            sum += (int64_t) 1 << 2 * i;
    if (count != sum)
        sim_fail (sim, "one-count",
                  "write %u of key-%u is told the count %llx in field %u; one server has %llx",
                  write->id[1], write->id[0], (unsigned long long) count, field,
                  (unsigned long long) sum);
}

/* ---- reads ---- */

static const char *s_checker (const shop_server_t *self, bool missing)
{
    if (self->anew)
        return "new-key";
    return missing ? "renewed" : "key-end";
}

/*  Whether `newest` may show another value of the field in place of this one. */
static bool s_is_outdated (const sim_t *sim, const shop_key_t *key, const shop_read_t *read,
                           unsigned field, const shop_write_t *write)
{
    for (unsigned i = 0; i < key->count; i++)
        if ((read->basis.shown.of[field] >> i & 1) && (key->writes[i].puts >> field & 1))
            return shop_history_is_skewed (sim, key) ||
                   key->writes[i].acked_us + APART_US > write->sent_us;
    return false;
}

static void s_compare_field (sim_t *sim, const shop_read_t *read, unsigned field, uint64_t wall_ms)
{
    const call_t *attempt = &sim->history.attempts[read->attempt];
    const shop_key_t *key = shop_history_key (sim, attempt->key);
    for (unsigned i = 0; i < key->count; i++) {
        uint64_t ends_ms = MIN_OF (s_ends (&key->server, field, i), key->server.end_ms);
        uint64_t told_ms = read->ends_ms[field][i];
        bool shown = read->basis.shown.of[field] >> i & 1;
        bool passed_over = !shown && attempt->newest && (key->writes[i].puts >> field & 1);
        if ((shown == (ends_ms > wall_ms) && (told_ms == 0 || told_ms == ends_ms)) ||
            (passed_over && s_is_outdated (sim, key, read, field, &key->writes[i])))
            continue;
        sim_fail (sim, passed_over ? "times" : s_checker (&key->server, !shown),
                  "attempt %u, a get of key-%u at %lld, %s write %u in field %u with the end %lld; "
                  "on one server it ends at %lld",
                  read->attempt + 1, attempt->key, (long long) wall_ms, shown ? "shows" : "misses",
                  i, field, (long long) told_ms, (long long) ends_ms);
    }
}

void one_server_read (sim_t *sim, shop_read_t *read)
{
    const call_t *attempt = &sim->history.attempts[read->attempt];
    const shop_key_t *key = shop_history_key (sim, attempt->key);
    const shop_server_t *self = &key->server;
    uint64_t wall_ms = clocks_used_ms (sim, &sim->nodes[attempt->node], ROLE_COORDINATOR);
    read->basis.weak = !read->sure;
    if (!read->sure || !s_is_decided (sim, key, attempt->sent_us, wall_ms))
        return;
    sim->score.compared += self->last != NULL;
    for (unsigned field = 0; attempt->op == OP_GET && field < NAMES_FIELDS; field++)
        if (read->fields >> field & 1)
            s_compare_field (sim, read, field, wall_ms);
    uint64_t ends_ms = MIN_OF (s_last (self, read->fields), self->end_ms);
    bool tells = (attempt->times || attempt->op == OP_TTL) && read->found && ends_ms != SHOP_NEVER;
    if (read->found != (ends_ms > wall_ms) || read->basis.ends_ms != (tells ? ends_ms : 0))
        sim_fail (sim, s_checker (self, !read->found),
                  "attempt %u, a %s of key-%u at %lld, finds %s with the end %lld; on one server "
                  "it ends at %lld",
                  read->attempt + 1, op_name (attempt->op), attempt->key, (long long) wall_ms,
                  read->found ? "something" : "nothing", (long long) read->basis.ends_ms,
                  (long long) ends_ms);
    read->basis.fields = read->fields;
    read->basis.mints = key->mints;
    read->basis.expired = self->end_ms <= wall_ms;
    read->basis.over = s_is_over (self, wall_ms);
    read->basis.has_fields = s_last (self, SHOP_ALL & ~SHOP_OWN) > wall_ms;
}

void one_server_miss (sim_t *sim, uint32_t index)
{
    const call_t *attempt = &sim->history.attempts[index];
    const shop_key_t *key = shop_history_key (sim, attempt->key);
    uint64_t wall_ms = clocks_reached_ms (sim);
    if ((attempt->strict || shop_history_knows_quorums (sim)) &&
        s_is_decided (sim, key, attempt->sent_us, wall_ms) &&
        MIN_OF (s_last (&key->server, SHOP_ALL), key->server.end_ms) > wall_ms)
        sim_fail (sim, "renewed", "attempt %u, a renewal, does not find key-%u before its end",
                  index + 1, attempt->key);
}
