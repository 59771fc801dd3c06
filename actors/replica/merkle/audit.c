/*  audit.c - see audit.h. */
#include "audit.h"

#include <stdio.h>
#include <string.h>

#include "census.h"
#include "actors/replica/disk_space.h"

constexpr uint64_t PROGRESS_US = 10'000'000;

int audit_begin (replica_t *self)
{
    records_t *records = &self->records;
    self->audit.begun = true;
    if (self->volatile_store)
        return STORE_OK;
    int rc = summary_open (&self->summary, records, self->settings.summary_bytes);
    if (records->counted)
        effects_log (EFFECTS (self), LEVEL_INFO,
                     "the data directory's summary has %llu keys and %llu tombstones",
                     (unsigned long long) records->keys, (unsigned long long) records->tombstones);
    return rc;
}

uint64_t audit_due_us (const replica_t *self)
{
    return self->audit.due_us;
}

/*  A slice of the census. One that ends with its first slice is not worth a line. */
static int s_count (replica_t *self)
{
    const records_t *records = &self->records;
    uint64_t *told_us = &self->audit.logged_us;
    int rc = census_walk (&self->records);
    if (records->counted && *told_us != 0)
        effects_log (EFFECTS (self), LEVEL_NOTICE, "counted %llu keys in %llu s",
                     (unsigned long long) records->keys,
                     (unsigned long long) ((self->now_us - self->started_us) / 1000000));
    if (records->counted || records->keys + records->tombstones == 0 ||
        (*told_us != 0 && self->now_us - *told_us < PROGRESS_US))
        return rc;
    effects_log (EFFECTS (self), LEVEL_NOTICE,
                 "counting the keys, because the data directory has no summary of them: %u %% "
                 "done; other nodes cannot repair from this one until that is finished",
                 census_percent (records));
    *told_us = self->now_us;
    return rc;
}

static int s_check (replica_t *self)
{
    if (self->records.walked)
        return STORE_OK;
    int rc = census_walk (&self->records);
    uint32_t wrong = self->records.recount.wrong;
    if (self->records.walked && wrong > 0)
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "the saved key counts and checksums differed from the records in %u "
                     "partition%s, and were corrected; "
                     "if this happens again, check the disk and the memory",
                     wrong, wrong == 1 ? "" : "s");
    return rc;
}

static void s_end_scrub (replica_t *self)
{
    audit_t *audit = &self->audit;
    const store_scrub_t *scrub = &audit->scrub;
    uint64_t every_us = scrub->bytes > 0 ? (uint64_t) self->settings.scrub_s * 1000000 : 0;
    audit->due_us = every_us > 0 ? self->now_us + every_us : UINT64_MAX;
    audit->requested = false;
    if (scrub->mended == 0)
        return;
    char text[LIMIT_SENTENCE_BYTES];
    snprintf (
        text, sizeof text,
        "the scrub has mended %llu damaged page%s from memory; nothing is lost, but check the disk",
        (unsigned long long) scrub->mended, scrub->mended == 1 ? "" : "s");
    disk_space_announce (self, LEVEL_WARNING, "scrub", text, scrub->wall_ms);
}

int audit_walk (replica_t *self, uint64_t wall_ms)
{
    audit_t *audit = &self->audit;
    if (audit->scrub.ended)
        audit->scrub = (store_scrub_t){0};
    audit->scrub.wall_ms = wall_ms;
    int rc = self->records.counted ? s_check (self) : s_count (self);
    if (rc == STORE_OK && self->records.walked)
        rc = store_scrub (self->store, &audit->scrub);
    if (self->records.counted) {
        /* A slice that is late has waited for a slow disk, so the delay is part of its cost. */
        uint64_t late_us = audit->due_us > 0 ? self->now_us - audit->due_us : 0;
        budget_spend (&self->budget, ACCOUNT_SCRUB, late_us + audit->scrub.took_us, self->now_us);
        audit->due_us = self->budget.ready_us[ACCOUNT_SCRUB];
    }
    if (audit->scrub.ended)
        s_end_scrub (self);
    return rc;
}

void audit_delegated (replica_t *self, const message_t *message)
{
    static const char unasked[] =
        "no scrub was requested since this node started or salvaged its store";
    audit_t *audit = &self->audit;
    const store_scrub_t *scrub = &audit->scrub;
    if (!message->delegated.watch && !audit->requested) {
        audit->asked = audit->requested = true;
        audit->scrub = (store_scrub_t){0};
        audit->due_us = self->budget.ready_us[ACCOUNT_SCRUB] = self->now_us;
    }
    message_t *answer = message_new (MESSAGE_delegated_reply);
    delegated_reply_t *reply = &answer->delegated_reply;
    reply->request = message->delegated.request;
    reply->bytes = scrub->bytes;
    reply->mended = scrub->mended;
    reply->percent =
        (uint8_t) (audit->requested ? 100 * scrub->done_bytes / (scrub->bytes + 1) : 100);
    if (!audit->asked) {
        reply->status = STATUS_BAD_REQUEST;
        reply->message = bytes_copy (unasked, strlen (unasked));
    }
    effects_send (EFFECTS (self), message->from, &answer);
}
