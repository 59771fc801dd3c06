/*  slow_requests.c - see slow_requests.h. */
#include "slow_requests.h"

#include <stdio.h>

#include "messages/memory.h"
#include "time_account.h"

void slow_requests_clear (slow_requests_t *self)
{
    for (size_t i = 0; i < SLOW_REQUESTS_LATEST_COUNT; i++)
        codec_clear (&slow_request_schema, &self->latest[i]);
    for (size_t i = 0; i < SLOW_REQUESTS_SLOWEST_COUNT; i++)
        codec_clear (&slow_request_schema, &self->slowest[i]);
    *self = (slow_requests_t){0};
}

/*  Returns the entry's claim to a place among the slowest. That of a free place is the lowest, and
 *  then come those of old entries, by their age. */
static int64_t s_claim (const slow_request_t *entry, uint64_t wall_ms)
{
    if (entry->has == 0)
        return INT64_MIN;
    if (wall_ms > entry->time + SLOW_REQUESTS_FRESH_MS)
        return -(int64_t) (wall_ms - entry->time);
    return (int64_t) entry->took;
}

/*  Moves an entry out of the latest ones: to the slowest, or out of the log. */
static void s_retire (slow_requests_t *self, slow_request_t *entry, uint64_t wall_ms)
{
    slow_request_t *loser = entry;
    int64_t lowest = s_claim (entry, wall_ms);
    for (size_t i = 0; i < SLOW_REQUESTS_SLOWEST_COUNT; i++) {
        int64_t claim = s_claim (&self->slowest[i], wall_ms);
        if (claim < lowest) {
            lowest = claim;
            loser = &self->slowest[i];
        }
    }
    codec_clear (&slow_request_schema, loser);
    if (loser != entry)
        *loser = *entry;
}

static void s_publish (slow_requests_t *self, slow_request_t event, uint64_t now_us,
                       effects_t *effects)
{
    if (now_us >= self->second_us) {
        self->second_us = now_us + 1000000;
        self->events = 0;
    }
    if (self->events == SLOW_REQUESTS_EVENTS_COUNT) {
        self->omitted++;
        return;
    }
    OMIT (slow_request, &event, key);
    if (self->omitted > 0)
        GIVE (slow_request, &event, omitted, self->omitted);
    self->events++;
    self->omitted = 0;
    effects_publish (effects, "slow", &slow_request_schema, &event);
}

/*  Completes the entry, keeps a copy, and publishes it. */
static void s_add (coordinator_t *self, slow_request_t *entry)
{
    slow_requests_t *log = &self->slow_requests;
    GIVE (slow_request, entry, node, bytes_text (self->settings.name));
    GIVE (slow_request, entry, time, self->wall_ms);
    slow_request_t *place = &log->latest[log->count++ % SLOW_REQUESTS_LATEST_COUNT];
    s_retire (log, place, self->wall_ms);
    codec_copy (&slow_request_schema, entry, place);
    s_publish (log, *entry, self->now_us, EFFECTS (self));
}

void slow_requests_note (coordinator_t *self, const operation_t *operation, status_t status,
                         attempt_list_t receipt)
{
    char sentence[LIMIT_SENTENCE_BYTES];
    slow_request_t entry = {0};
    GIVE (slow_request, &entry, op, bytes_text (op_name (operation->client_op)));
    if (operation->key.size > 0)
        GIVE (slow_request, &entry, key, bytes_lend (operation->key));
    GIVE (slow_request, &entry, status, bytes_text (status_name (status)));
    GIVE (slow_request, &entry, took, self->now_us - operation->began_us);
    GIVE (slow_request, &entry, cause,
          bytes_text (time_account_describe (self, operation, sentence)));
    GIVE (slow_request, &entry, message, bytes_text (sentence));
    GIVE (slow_request, &entry, explain, receipt);
    s_add (self, &entry);
    codec_clear (&slow_request_schema, &entry);
}

void slow_requests_note_pause (coordinator_t *self)
{
    uint64_t took_us = self->pauses.ended_us - self->pauses.began_us;
    if (self->settings.slow_ms == 0 || took_us <= self->settings.slow_ms * UINT64_C (1000))
        return;
    char sentence[LIMIT_SENTENCE_BYTES];
    snprintf (sentence, sizeof sentence,
              "%s stood still for %llu ms; requests that arrived meanwhile waited in its queue.",
              self->settings.name, (unsigned long long) (took_us / 1000));
    slow_request_t entry = {0};
    GIVE (slow_request, &entry, took, took_us);
    GIVE (slow_request, &entry, cause, bytes_text ("pause"));
    GIVE (slow_request, &entry, message, bytes_text (sentence));
    s_add (self, &entry);
}

slow_request_list_t slow_requests_list (const slow_requests_t *self)
{
    slow_request_list_t list = {
        .items = memory_new (SLOW_REQUESTS_SLOWEST_COUNT + SLOW_REQUESTS_LATEST_COUNT,
                             sizeof *list.items)};
    for (size_t i = 0; i < SLOW_REQUESTS_SLOWEST_COUNT; i++)
        if (self->slowest[i].has != 0)
            list.items[list.count++] = self->slowest[i];
    for (size_t i = 0; i < SLOW_REQUESTS_LATEST_COUNT; i++)
        if (self->latest[i].has != 0)
            list.items[list.count++] = self->latest[i];
    return list;
}
