/*  time_account.c - see time_account.h. */
#include "time_account.h"

#include <stdio.h>

#include "messages/minmax.h"

static void s_blame (wait_blame_t *self, uint64_t node)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->nodes[i] == node)
            return;
    if (self->count < WAIT_NODES_COUNT)
        self->nodes[self->count++] = node;
}

/*  Names the nodes whose answers the operation waits for. Returns true if the only one is a home
 *  that has minted, and has yet to flush. */
static bool s_find_awaited (const coordinator_t *self, const operation_t *operation,
                            wait_blame_t *blame)
{
    const quorum_t *quorum = &operation->quorum;
    bool flushes = false;
    for (size_t i = 0; i < quorum->count; i++) {
        const attempt_state_t *attempt = &quorum->items[i];
        bool awaited = operation->phase == PHASE_LOOKUP
                           ? operation->write.lookup.awaited >> attempt->slot & 1
                           : attempts_is_outstanding (attempt);
        if (!awaited || !quorum_counts (quorum, attempt->slot))
            continue;
        s_blame (blame, attempt->node);
        flushes = attempt->flushing && attempt->mints > 0;
    }
    for (size_t i = 0; operation->catch_up != NULL && i < operation->catch_up->count; i++) {
        const informant_t *informant = &operation->catch_up->informants[i];
        if (informant->asked_us > 0 && informant->result == RESULT_PENDING)
            s_blame (blame, informant->node);
    }
    return flushes && blame->count == 1 && self->settings.durability == DURABILITY_BATCH;
}

/*  Returns what the operation has waited for since its last step. */
static wait_kind_t s_classify (const coordinator_t *self, const operation_t *operation,
                               wait_blame_t *blame)
{
    if (operation->phase == PHASE_WAITING)
        return WAIT_START;
    if (operation->handler->awaits_rival != NULL && operation->handler->awaits_rival (operation))
        return WAIT_RIVAL;
    return s_find_awaited (self, operation, blame) ? WAIT_FLUSH : WAIT_REPLICA;
}

static void s_add (time_account_t *self, wait_kind_t kind, const wait_blame_t *blame)
{
    self->sum_us[kind] += blame->took_us;
    wait_blame_t *longest = kind == WAIT_FLUSH ? &self->flush : &self->replica;
    if ((kind == WAIT_FLUSH || kind == WAIT_REPLICA) && blame->took_us > longest->took_us)
        *longest = *blame;
}

static uint64_t s_flush_us (const message_t *reply)
{
    switch (reply->type) {
    case MESSAGE_read_reply: return reply->read_reply.flush_us;
    case MESSAGE_mint_reply: return reply->mint_reply.flush_us;
    case MESSAGE_replicate_reply: return reply->replicate_reply.flush_us;
    default: return 0;
    }
}

/*  Moves the time of the reply's flush. Flushes that have run side by side count once, and
 *  together for at least as long as the longest. */
static void s_take_flush (time_account_t *self, const message_t *reply, uint64_t now_us)
{
    uint64_t flush_us = s_flush_us (reply);
    if (flush_us == 0)
        return;
    uint64_t since_last_us = MIN_OF (flush_us, now_us - self->flushed_us);
    uint64_t beyond_all_us = flush_us - MIN_OF (flush_us, self->sum_us[WAIT_FLUSH]);
    uint64_t moved_us = MIN_OF (MAX_OF (since_last_us, beyond_all_us), self->sum_us[WAIT_REPLICA]);
    self->flushed_us = now_us;
    self->sum_us[WAIT_REPLICA] -= moved_us;
    s_add (self, WAIT_FLUSH, &(wait_blame_t){moved_us, {reply->from.node}, 1});
    if (flush_us > self->flush.took_us / 2)
        s_blame (&self->flush, reply->from.node);
}

void time_account_add (const coordinator_t *self, operation_t *operation, const message_t *reply)
{
    if (operation->answered || !(operation_reads (operation) || operation_writes (operation)))
        return;
    time_account_t *waits = &operation->waits;
    waits->stepped_us = MAX_OF (waits->stepped_us, operation->began_us);
    wait_blame_t blame = {.took_us = self->now_us - waits->stepped_us};
    if (self->pauses.ended_us > waits->stepped_us) {
        uint64_t paused_us =
            self->pauses.ended_us - MAX_OF (self->pauses.began_us, waits->stepped_us);
        waits->sum_us[WAIT_PAUSE] += paused_us;
        blame.took_us -= paused_us;
    }
    wait_kind_t kind = s_classify (self, operation, &blame);
    s_add (waits, kind, &blame);
    if (kind == WAIT_FLUSH)
        waits->flushed_us = self->now_us;
    if (reply != NULL)
        s_take_flush (waits, reply, self->now_us);
}

/* ---- the sentence ---- */

constexpr uint64_t NAMES_BYTES = WAIT_NODES_COUNT * (LIMIT_NAME_BYTES + sizeof " and ");

/*  Writes a list such as "a, b and c". */
static void s_name (const coordinator_t *self, const wait_blame_t *blame, char names[NAMES_BYTES])
{
    size_t size = 0;
    names[0] = '\0';
    for (size_t i = 0; i < blame->count; i++) {
        bytes_t name = ring_name (self->ring, blame->nodes[i]);
        const char *joint = i == 0 ? "" : i + 1 < blame->count ? ", " : " and ";
        size += (size_t) snprintf (names + size, NAMES_BYTES - size, "%s%.*s", joint,
                                   (int) name.size, name.size > 0 ? (const char *) name.data : "");
    }
}

/*  Returns true if no other node was awaited. */
static bool s_is_local (const coordinator_t *self, const wait_blame_t *blame)
{
    return blame->count == 0 || (blame->count == 1 && blame->nodes[0] == ring_self (self->ring));
}

const char *time_account_describe (const coordinator_t *self, const operation_t *operation,
                                   char sentence[LIMIT_SENTENCE_BYTES])
{
    const time_account_t *waits = &operation->waits;
    wait_kind_t kind = WAIT_REPLICA;
    for (wait_kind_t other = 0; other < WAIT_KINDS; other++)
        kind = waits->sum_us[other] > waits->sum_us[kind] ? other : kind;
    char names[NAMES_BYTES];
    s_name (self, kind == WAIT_FLUSH ? &waits->flush : &waits->replica, names);
    const char *cause = "queue", *before = "", *who = self->settings.name, *after = "";
    switch (kind) {
    case WAIT_PAUSE: before = "while ", after = " stood still"; break;
    case WAIT_START: before = "for ", after = " to start and to reach the key's owners"; break;
    case WAIT_RIVAL:
        cause = "conflict";
        who = operation->handler->needs_majority
                  ? "for other conditional writes of the key"
                  : "for an earlier attempt of the same write to end";
        break;
    case WAIT_FLUSH: cause = "flush", before = "for a flush to the disk of ", who = names; break;
    case WAIT_REPLICA:
    case WAIT_KINDS:
        if (s_is_local (self, &waits->replica))
            before = "in the queue of ", after = ", behind other work or its disk";
        else
            cause = "replica", before = "for an answer from ", who = names;
        break;
    }
    snprintf (sentence, LIMIT_SENTENCE_BYTES, "It waited %llu ms %s%s%s.",
              (unsigned long long) (waits->sum_us[kind] / 1000), before, who, after);
    return cause;
}
