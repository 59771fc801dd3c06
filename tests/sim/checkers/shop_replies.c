/*  shop_replies.c - see shop_replies.h. */
#include "shop_replies.h"

#include "blind_writes.h"
#include "core/hash.h"
#include "core/key/context.h"
#include "messages/minmax.h"
#include "one_server.h"
#include "simulator/checkers/excuses.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/twins.h"
#include "simulator/clocks.h"

#include <assert.h>

static bool s_is_void (const shop_write_t *write)
{
    return write->refused == write->sent;
}

static bool s_replaces (const shop_write_t *write, unsigned field)
{
    return (write->puts | write->deletes) >> field & 1;
}

/* ---- the items of a reply ---- */

static void s_take_times (sim_t *sim, shop_read_t *read, unsigned field, const shop_write_t *write,
                          const value_times_t *times)
{
    read->ends_ms[field][write->id[1]] = HAS (value_times, times, ends) ? times->ends : SHOP_NEVER;
    bool early = times->written < sim->wall_ms + write->sent_us / 1000;
    if ((early && !shop_history_was_wrong (sim, write->sent_us)) ||
        times->written > clocks_reached_ms (sim) + 1)
        sim_fail (sim, "times", "attempt %u has a wrong time for write %u of key-%u",
                  read->attempt + 1, write->id[1], write->id[0]);
}

static void s_take_field (sim_t *sim, shop_read_t *read, unsigned field, const field_values_t *got)
{
    const call_t *attempt = &sim->history.attempts[read->attempt];
    const shop_key_t *key = shop_history_key (sim, attempt->key);
    uint64_t rest = (uint64_t) got->count;
    size_t known = 0;
    for (unsigned i = 0; i < key->count; i++) {
        const shop_write_t *write = &key->writes[i];
        bool puts = !s_is_void (write) && (write->puts >> field & 1);
        bool shown = !s_is_void (write) && (write->adds >> field & 1) && (rest >> 2 * i & 1);
        rest -= shown ? 1ull << 2 * i : 0;
        for (size_t k = 0; puts && !shown && k < got->values.count; k++) {
            shown =
                bytes_equal (got->values.items[k].bytes, bytes_view (write->id, sizeof write->id));
            known += shown;
            if (shown && k < got->times.count)
                s_take_times (sim, read, field, write, &got->times.items[k]);
        }
        read->basis.shown.of[field] |= shown ? 1u << i : 0;
        read->basis.covered.of[field] |= shown || (puts && attempt->newest) ? 1u << i : 0;
    }
    if (known < got->values.count)
        sim_fail (sim, "invented", "attempt %u shows a value that nobody put in field %u of key-%u",
                  read->attempt + 1, field, attempt->key);
    if (rest != 0)
        sim_fail (
            sim, "reset",
            "attempt %u shows the count %llx in field %u of key-%u, which is no sum of its adds",
            read->attempt + 1, (unsigned long long) got->count, field, attempt->key);
    if (got->times.count != (attempt->times ? got->values.count : 0) ||
        (attempt->newest && got->values.count > 1))
        sim_fail (sim, "times", "attempt %u shows %zu values of key-%u with %zu times",
                  read->attempt + 1, got->values.count, attempt->key, got->times.count);
}

static void s_take (sim_t *sim, shop_read_t *read, const get_reply_t *got)
{
    const call_t *attempt = &sim->history.attempts[read->attempt];
    const uint32_t *shown = read->basis.shown.of;
    s_take_field (
        sim, read, attempt->field,
        &(field_values_t){.values = got->values, .count = got->count, .times = got->times});
    for (size_t i = 0; i < got->fields.count; i++)
        for (uint8_t field = 1; field < NAMES_FIELDS; field++)
            if (bytes_equal (got->fields.items[i].name, names_field (field)))
                s_take_field (sim, read, field, &got->fields.items[i]);
    trace_say (&sim->trace, sim->now_us, "attempt %u reads fields %x of key-%u%s: %x %x %x %x",
               read->attempt + 1, read->fields, attempt->key, attempt->strict ? ", strict" : "",
               shown[0], shown[1], shown[2], shown[3]);
}

/* ---- what a reply must show ---- */

/*  Returns true if any write may have removed the item that write `number` has in the field. */
static bool s_may_be_removed (const sim_t *sim, const shop_key_t *key, unsigned number,
                              unsigned field)
{
    const shop_write_t *write = &key->writes[number];
    bool puts = write->puts >> field & 1;
    for (unsigned i = 0; i < key->count; i++) {
        const shop_write_t *other = &key->writes[i];
        bool wins = sim->history.latest && puts && field == 0 && i != number &&
                    !((write->basis.shown.of[0] >> i & 1) && other->mints == 1);
        if (!s_is_void (other) && s_replaces (other, field) &&
            (wins || (other->basis.covered.of[field] >> number & 1)))
            return true;
    }
    return false;
}

/*  These verdicts say how well an expiry time explains a missing item, from worst to best. */
typedef enum {
    EXPIRY_UNRELATED,
    EXPIRY_RENEWED,     /* A renewal replaced the time before it passed. */
    EXPIRY_EARLIER,     /* The time had passed before the item was written. */
    EXPIRY_WRONG_CLOCK, /* The time has passed only on a clock that was ahead. */
    EXPIRY_EXPLAINS
} expiry_verdict_t;

static const char *const s_faults[EXPIRY_EXPLAINS] = {[EXPIRY_WRONG_CLOCK] = "lost-by-wrong-clock",
                                                      [EXPIRY_RENEWED] = "lost-after-renewal",
                                                      [EXPIRY_EARLIER] = "hidden-by-earlier-end"};

/*  Judges one expiry time. The item was written at `written_ms` or later. */
static expiry_verdict_t s_weigh (const shop_end_t *expiry, bool clocks_differ, uint64_t written_ms)
{
    if (!expiry->lapsed)
        return EXPIRY_UNRELATED;
    if (expiry->last_ms < written_ms)
        return EXPIRY_EARLIER;
    if (expiry->passed || expiry->holds)
        return EXPIRY_EXPLAINS;
    return clocks_differ ? EXPIRY_WRONG_CLOCK : EXPIRY_RENEWED;
}

/*  Returns true if the write may have been made after `sooner` had ended the key, without knowing
 *  that write. It then goes by the former expiry time, and keeps the key alive until then. */
static bool s_may_outlive (const sim_t *sim, const shop_key_t *key, const shop_write_t *write,
                           const shop_write_t *sooner)
{
    uint64_t done_us = write->acked_us > 0 ? write->acked_us : sim->now_us;
    uint64_t knows_us = write->basis.context.size > 0 ? write->basis.read_us : write->sent_us;
    bool after = shop_history_is_skewed (sim, key)
                     ? done_us > sooner->sent_us
                     : sim->wall_ms + done_us / 1000 >= sooner->key_end.at_ms;
    bool knows = shop_history_is_sure (key, write->by_owners, knows_us) &&
                 shop_history_precedes (sooner, knows_us);
    return write != sooner && write->mints > 0 && (write->puts | write->adds) != 0 && after &&
           !knows;
}

/*  Returns true if the expiry time of `former` has come, and may apply to the write although a
 *  sooner one has replaced it. The write has missed that one, or has joined another that has. */
static bool s_is_carried (const sim_t *sim, const shop_key_t *key, const shop_write_t *write,
                          const shop_write_t *former, uint64_t written_ms)
{
    const shop_write_t *end = key->writes + key->count;
    if (former->key_end.last_ms <= written_ms || former->key_end.at_ms > clocks_passed_ms (sim))
        return false;
    for (const shop_write_t *sooner = former + 1; sooner < end; sooner++) {
        if (sooner->key_end.at_ms == 0 || sooner->key_end.at_ms >= former->key_end.last_ms)
            continue;
        for (const shop_write_t *carrier = key->writes; carrier < end; carrier++)
            if ((write->acked_us == 0 || carrier->sent_us < write->acked_us) &&
                s_may_outlive (sim, key, carrier, sooner))
                return true;
    }
    return false;
}

/*  Returns the best verdict of all expiry times on the missing item of write `number`. */
static expiry_verdict_t s_weigh_expiries (const sim_t *sim, const shop_key_t *key, unsigned number,
                                          unsigned field)
{
    const shop_write_t *write = &key->writes[number];
    bool clocks_differ = shop_history_is_skewed (sim, key);
    uint64_t written_ms = sim->wall_ms + write->sent_us / 1000 -
                          (clocks_differ ? shop_history_of (sim)->behind_ms : 0);
    expiry_verdict_t best = EXPIRY_UNRELATED;
    bool inherited = false;
    for (unsigned i = 0; i < key->count; i++) {
        const shop_write_t *other = &key->writes[i];
        bool past = (write->basis.past >> i & 1) && other->mints == 1;
        bool applies = (write->puts >> field & 1) && (i == number || write->keep_ttl);
        expiry_verdict_t of_key =
            past ? EXPIRY_UNRELATED : s_weigh (&other->key_end, clocks_differ, written_ms);
        expiry_verdict_t of_value =
            applies ? s_weigh (&other->value_end, clocks_differ, 0) : EXPIRY_UNRELATED;
        best = MAX_OF (of_key, best);
        best = MAX_OF (of_value, best);
        inherited |= write->inherits_expiry && i < number && other->key_end.last_ms > written_ms &&
                     other->key_end.at_ms <= sim->wall_ms + sim->now_us / 1000;
    }
    if (best != EXPIRY_EARLIER && best != EXPIRY_WRONG_CLOCK)
        return best;
    for (unsigned i = 0; i < key->count; i++)
        if (exemptions_apply (sim, EXEMPT_MISSED_RENEWAL,
                              s_is_carried (sim, key, write, &key->writes[i], written_ms)))
            return EXPIRY_EXPLAINS;
    /* The key had expired, but the write's home still had a later expiry time, now past too. */
    return exemptions_apply (sim, EXEMPT_INHERITED_EXPIRY, inherited) ? EXPIRY_EXPLAINS : best;
}

/*  Whether the write's context may be older than the plan of a fold that was carried out before the
 *  write. All owners have a plan at least for the wait of a purge. */
static bool s_may_miss_fold (const sim_t *sim, const shop_write_t *write)
{
    uint64_t done_us = write->acked_us > 0 ? write->acked_us : sim->now_us;
    uint64_t planned_us = shop_history_key (sim, write->id[0])->planned_us;
    return planned_us > 0 && planned_us < done_us &&
           done_us > write->basis.read_us + LIMIT_PURGE_WAIT_MS * 1000ull;
}

/*  The reply to a write covers the earlier forms of its home's shares. Returns true if a write with
 *  such a context may have removed the increment's form, and the read lacks a later form too. */
static bool s_awaits_share (const shop_key_t *key, const shop_read_t *read, unsigned number,
                            unsigned field)
{
    uint64_t written_us = 0;
    for (const shop_write_t *by = key->writes; by < key->writes + key->count; by++)
        if (!s_is_void (by) && s_replaces (by, field) && by->basis.written_us > written_us)
            written_us = by->basis.written_us;
    for (unsigned i = 0; i < key->count && key->writes[number].sent_us < written_us; i++)
        if (i != number && (key->writes[i].adds >> field & 1) && key->writes[i].mints > 0 &&
            key->writes[i].sent_us < written_us && !(read->basis.shown.of[field] >> i & 1) &&
            !(read->sure && shop_history_precedes (&key->writes[i], read->basis.read_us)))
            return true;
    return false;
}

/*  Fails if the reply lacks the write's item. If `checker` is NULL, the kind of item selects it. */
static void s_require_item (sim_t *sim, const shop_read_t *read, unsigned number, unsigned field,
                            const char *checker)
{
    const call_t *attempt = &sim->history.attempts[read->attempt];
    const shop_key_t *key = shop_history_key (sim, attempt->key);
    const shop_write_t *write = &key->writes[number];
    if (!((write->puts | write->adds) >> field & 1) ||
        (read->basis.covered.of[field] >> number & 1) || s_may_be_removed (sim, key, number, field))
        return;
    bool at_rest = attempt->client == sim->plan.clients_count;
    if (!at_rest && (write->adds >> field & 1) &&
        exemptions_apply (sim, EXEMPT_REPLY_CONTEXT, s_awaits_share (key, read, number, field)))
        return;
    expiry_verdict_t verdict = s_weigh_expiries (sim, key, number, field);
    if (exemptions_apply (sim, EXEMPT_EXPIRED, verdict == EXPIRY_EXPLAINS) ||
        (verdict == EXPIRY_WRONG_CLOCK &&
         exemptions_apply (sim, EXEMPT_FEW_RIGHT_CLOCKS,
                           excuses_misled (sim, key->writes[0].sent_us))))
        return;
    assert (verdict < EXPIRY_EXPLAINS);
    if (verdict != EXPIRY_UNRELATED)
        checker = s_faults[verdict];
    else if (checker == NULL)
        checker = write->adds >> field & 1 ? "reset" : "renewed";
    sim_fail (sim, checker,
              "attempt %u, a get of key-%u, misses write %u in field %u, which has not ended and "
              "which nobody has removed",
              read->attempt + 1, attempt->key, number, field);
}

/*  Returns the checker to report an item of `old` that `write` removed, or NULL if it may stay. */
static const char *s_back (const sim_t *sim, const shop_write_t *old, const shop_write_t *write,
                           unsigned field, const char *checker)
{
    checker = write->replace ? "replaced" : checker;
    if (old->adds >> field & 1)
        return exemptions_apply (sim, EXEMPT_CONTEXT_BEFORE_FOLD, s_may_miss_fold (sim, write))
                   ? NULL
               : checker != NULL ? checker
                                 : "reset";
    comeback_t comeback = {.doubled = old->mints > 1,
                           .latest = sim->history.latest && field == 0,
                           .field = field,
                           .tried_us = old->tried_us,
                           .ok = old->ok,
                           .witnessed = twins_witnessed (old->id[0], write->basis.context, old->id),
                           .removed_us = write->sent_us,
                           .deleted = !(write->puts >> field & 1)};
    return twins_checker (sim, comeback, checker != NULL ? checker : "stays-deleted");
}

/*  The reply must show what the write has done to the field. `checker` NULL: that of the item. */
static void s_require (sim_t *sim, const shop_read_t *read, unsigned number, unsigned field,
                       const char *checker)
{
    const call_t *attempt = &sim->history.attempts[read->attempt];
    const shop_key_t *key = shop_history_key (sim, attempt->key);
    const shop_write_t *write = &key->writes[number];
    s_require_item (sim, read, number, field, checker);
    uint32_t back = write->basis.shown.of[field] & read->basis.shown.of[field];
    for (unsigned i = 0; s_replaces (write, field) && i < key->count; i++) {
        const char *name =
            back >> i & 1 ? s_back (sim, &key->writes[i], write, field, checker) : NULL;
        if (name != NULL)
            sim_fail (sim, name,
                      "attempt %u, a get of key-%u, shows write %u in field %u, which write %u has "
                      "removed",
                      read->attempt + 1, attempt->key, i, field, number);
    }
}

static bool s_is_owners_answer (const attempt_t *attempt)
{
    return bytes_equal (attempt->role, bytes_text ("owner")) &&
           (bytes_equal (attempt->result, bytes_text ("stored")) ||
            bytes_equal (attempt->result, bytes_text ("found")) ||
            bytes_equal (attempt->result, bytes_text ("absent")));
}

/*  Counts the nodes that have answered as owners. A reply without `explain` has none. */
static size_t s_count_owners (const attempt_list_t *explain)
{
    size_t count = 0;
    for (size_t i = 0; i < explain->count; i++) {
        const attempt_t *one = &explain->items[i];
        bool counts = s_is_owners_answer (one);
        for (const attempt_t *other = explain->items; counts && other < one; other++)
            counts = !s_is_owners_answer (other) || !bytes_equal (other->node, one->node);
        count += counts;
    }
    return count;
}

/*  Returns true if the request is strict, or had a default quorum for which no fallback counted. */
static bool s_is_by_owners (const sim_t *sim, const call_t *attempt, const attempt_list_t *explain,
                            uint8_t need, uint8_t usual)
{
    return attempt->strict ||
           (shop_history_knows_quorums (sim) && need >= usual &&
            (history_is_by_owners (&sim->history, attempt) || s_count_owners (explain) >= need));
}

static void s_judge (sim_t *sim, const shop_read_t *read, bool sure)
{
    const call_t *attempt = &sim->history.attempts[read->attempt];
    const shop_key_t *key = shop_history_key (sim, attempt->key);
    bool at_rest = attempt->client == sim->plan.clients_count;
    uint32_t seen = 0;
    for (unsigned field = 0; field < NAMES_FIELDS; field++)
        seen |= read->basis.shown.of[field];
    for (unsigned i = 0; i < key->count; i++) {
        const shop_write_t *write = &key->writes[i];
        bool promised =
            !(write->acked_us == 0 && s_is_void (write)) &&
            !exemptions_of_write (sim, write->acked_us, write->forfeit, (locality_t){.each = true});
        bool due = promised &&
                   (at_rest || (sure && write->acked_us < attempt->sent_us &&
                                !exemptions_apply (sim, EXEMPT_WEAK_QUORUM, !write->by_owners)));
        for (unsigned field = 0; field < NAMES_FIELDS && !write->forfeit; field++) {
            if ((read->fields >> field & 1) && due)
                s_require (sim, read, i, field, NULL);
            if ((read->fields >> field & 1) && (seen >> i & 1))
                s_require (sim, read, i, field, "whole-write");
        }
    }
}

void shop_replies_count (sim_t *sim, uint32_t number, unsigned field, int64_t count)
{
    const shop_key_t *key = shop_history_key (sim, number);
    uint32_t removed = 0;
    for (unsigned i = 0; i < key->count; i++)
        if (key->writes[i].acked_us > 0 && !key->writes[i].forfeit &&
            s_replaces (&key->writes[i], field))
            removed |= key->writes[i].basis.shown.of[field];
    for (unsigned i = 0; i < key->count; i++) {
        bool adds = key->writes[i].adds >> field & 1;
        unsigned times = (unsigned) ((uint64_t) count >> 2 * i & 3);
        unsigned min = adds && key->writes[i].acked_us > 0 && !key->writes[i].forfeit &&
                       !s_may_be_removed (sim, key, i, field) &&
                       s_weigh_expiries (sim, key, i, field) == EXPIRY_UNRELATED;
        unsigned max = adds && !(removed >> i & 1);
        if (times < min || times > max)
            sim_fail (sim, "reset",
                      "all copies of key-%u together count write %u in field %u %u times", number,
                      i, field, times);
    }
}

/*  The writes that a sure read has found, if its context says that the key is over. */
static uint32_t s_past (const shop_key_t *key, const call_t *attempt, bytes_t blob)
{
    char text[32];
    context_t context = {0};
    seen_times_t seen = {0};
    uint32_t past = 0;
    context_open_or_empty (blob, hash_bytes (names_key (attempt->key, text, sizeof text)), &context,
                           &seen);
    context_clear (&context);
    for (unsigned i = 0; seen.is_void && i < key->count; i++)
        past |= (uint32_t) shop_history_precedes (&key->writes[i], attempt->sent_us) << i;
    return past;
}

/*  Notes that the read's context also covers the items that the reply has hidden as expired. */
static void s_cover_expired (const sim_t *sim, const shop_key_t *key, shop_read_t *read)
{
    for (unsigned field = 0; field < NAMES_FIELDS; field++)
        for (unsigned i = 0; (read->fields >> field & 1) && i < key->count; i++)
            if (s_weigh_expiries (sim, key, i, field) == EXPIRY_EXPLAINS)
                read->basis.covered.of[field] |= 1u << i;
}

void shop_replies_read (sim_t *sim, uint32_t index, status_t status, const get_reply_t *got)
{
    const call_t *attempt = &sim->history.attempts[index];
    shop_key_t *key = shop_history_key (sim, attempt->key);
    bool all = attempt->fields || (attempt->op == OP_TTL && attempt->field == 0);
    bool by_owners = s_is_by_owners (sim, attempt, &got->explain, attempt->r, sim->plan.settings.r);
    bool sure = !exemptions_apply (sim, EXEMPT_WEAK_QUORUM, !by_owners) &&
                !exemptions_of_unnoticed (
                    sim, shop_history_is_sure (key, true, attempt->sent_us) ? 0 : key->unnoticed);
    shop_read_t read = {
        .attempt = index,
        .fields = all ? SHOP_ALL : 1u << attempt->field,
        .found = status == STATUS_OK,
        .sure = sure,
        .basis = {.context = got->context, .read_us = attempt->sent_us, .ends_ms = got->ends}};
    if (attempt->op == OP_TTL) {
        one_server_read (sim, &read);
        return;
    }
    s_take (sim, &read, got);
    uint64_t knows_us = attempt->client == sim->plan.clients_count ? SHOP_NEVER : attempt->sent_us;
    shop_history_lapse (sim, key,
                        clocks_used_ms (sim, &sim->nodes[attempt->node], ROLE_COORDINATOR),
                        sure ? knows_us : 0);
    s_judge (sim, &read, sure);
    s_cover_expired (sim, key, &read);
    one_server_read (sim, &read);
    read.basis.past = sure ? s_past (key, attempt, got->context) : 0;
    shop_history_learn (key, &read.basis);
}

/* ---- writes ---- */

/*  An `expire` or a `persist` has replaced the ends that it has read. */
static void s_renewed (sim_t *sim, shop_key_t *key, const shop_write_t *renewal)
{
    if (renewal->mints == 0)
        sim_fail (sim, "renewed", "write %u of key-%u, a renewal, is acknowledged and not stored",
                  renewal->id[1], renewal->id[0]);
    if (renewal->forfeit)
        return;
    bool sure = shop_history_is_sure (key, renewal->strict, renewal->sent_us);
    shop_history_lapse (sim, key, 0, sim->now_us);
    for (shop_write_t *write = key->writes; write < renewal; write++) {
        if (write->key_end.renewed_us > 0 && write->key_end.renewed_us != SHOP_AT_REST)
            continue;
        if (sure && shop_history_precedes (write, renewal->sent_us))
            write->key_end.renewed_us = write->value_end.renewed_us = sim->now_us;
        else if (renewal->outdates >> write->id[1] & 1)
            write->key_end.renewed_us = SHOP_AT_REST;
    }
}

/*  The context of a write's reply covers that of its request, and its own values. */
static void s_learn (const sim_t *sim, shop_key_t *key, const shop_write_t *write, bytes_t context)
{
    shop_basis_t basis = {.context = context,
                          .shown = write->basis.shown,
                          .covered = write->basis.covered,
                          .read_us = write->basis.read_us,
                          .written_us = sim->now_us};
    for (unsigned field = 0; field < NAMES_FIELDS; field++) {
        uint32_t own = (write->puts >> field & 1) << write->id[1];
        basis.shown.of[field] |= own;
        basis.covered.of[field] |= own;
    }
    shop_history_learn (key, &basis);
}

/*  `counts` has one item for each increment of a `write`, in the order of the fields. */
static void s_compare_counts (sim_t *sim, const shop_write_t *write, bytes_t frame,
                              count_list_t counts)
{
    add_reply_t added;
    if (write->op == OP_ADD && codec_decode (&add_reply_schema, frame, &added, NULL) == 0) {
        one_server_count (sim, write, (unsigned) __builtin_ctz (write->adds), added.count);
        codec_clear (&add_reply_schema, &added);
    }
    for (unsigned field = 0, i = 0; i < counts.count; field++)
        if (write->adds >> field & 1)
            one_server_count (sim, write, field, counts.items[i++].count);
}

void shop_replies_write (sim_t *sim, uint32_t index, status_t status, bytes_t frame)
{
    const call_t *attempt = &sim->history.attempts[index];
    shop_key_t *key = shop_history_key (sim, attempt->key);
    shop_write_t *write = &key->writes[attempt->own_write - 1];
    bool renews = write->op == OP_EXPIRE || write->op == OP_PERSIST;
    write_reply_t written = {0};
    trace_say (&sim->trace, sim->now_us, "write %u of key-%u is answered %s", write->id[1],
               attempt->key, status_name (status));
    write->refused += status != STATUS_OK && status != STATUS_UNKNOWN && status != STATUS_INTERNAL;
    if (status == STATUS_NOT_FOUND)
        one_server_miss (sim, index);
    if (status != STATUS_OK)
        return;
    bool valid = codec_decode (&write_reply_schema, frame, &written, NULL) == 0;
    if (write->acked_us == 0) {
        write->acked_us = sim->now_us;
        write->by_owners =
            s_is_by_owners (sim, attempt, &written.explain, write->w, sim->plan.settings.w);
    }
    if (renews)
        s_renewed (sim, key, write);
    size_t adds = write->op == OP_WRITE ? (size_t) __builtin_popcount (write->adds) : 0;
    if (!valid || written.acks < write->w || written.counts.count != adds ||
        (written.ticket.size > 0) != (write->adds != 0) ||
        (written.context.size == 0) != (renews || write->op == OP_ADD))
        sim_fail (sim, "contract", "the reply to attempt %u, a %s, has not the fields of that op",
                  index + 1, op_name (write->op));
    else
        s_compare_counts (sim, write, frame, written.counts);
    if (written.replaced)
        blind_writes_replaced (key, write);
    twins_answered (sim, attempt, written.context, write->id, &write->ok);
    if (written.context.size > 0)
        s_learn (sim, key, write, written.context);
    codec_clear (&write_reply_schema, &written);
}
