/*  audit.c - see audit.h. */
#include "audit.h"

#include "census.h"

#define IDLE_PAUSE_US 1000u  /* after a slice of about 100 KB */
#define BUSY_PAUSE_US 25000u /* if other work was done since the last one ... */
#define BUSY_SHARE 9u        /* ... and so many times what the slice was late: the disk is slow */
#define PAUSE_MOST_US 5000000u
#define PROGRESS_US 10000000u

int audit_begin (replica_t *self, effects_t *effects)
{
    records_t *records = &self->records;
    self->audit.begun = true;
    if (self->volatile_store)
        return STORE_OK;
    int rc = summary_open (&self->summary, records, self->settings.summary_bytes);
    if (records->counted)
        effects_log (effects, LEVEL_INFO, "the folder's summary has %llu keys and %llu tombstones",
                     (unsigned long long) records->keys, (unsigned long long) records->tombstones);
    return rc;
}

bool audit_due (const replica_t *self, uint64_t *wake_us)
{
    const audit_t *audit = &self->audit;
    if (audit->ended)
        return false;
    if (self->now_us < audit->due_us && audit->due_us < *wake_us)
        *wake_us = audit->due_us;
    return self->now_us >= audit->due_us;
}

/*  A slice of the census. One that ends with its first slice is not worth a line. */
static int s_count (replica_t *self, effects_t *effects)
{
    const records_t *records = &self->records;
    uint64_t *told_us = &self->audit.told_us;
    int rc = census_walk (&self->records);
    if (records->counted && *told_us != 0)
        effects_log (effects, LEVEL_NOTICE, "counted %llu keys in %llu s",
                     (unsigned long long) records->keys,
                     (unsigned long long) ((self->now_us - self->started_us) / 1000000));
    if (records->counted || records->keys + records->tombstones == 0 ||
        (*told_us != 0 && self->now_us - *told_us < PROGRESS_US))
        return rc;
    effects_log (effects, LEVEL_NOTICE,
                 "counting the keys, because the folder has no summary of them: %u %% done; other "
                 "nodes cannot repair from this one until that is finished",
                 census_percent (records));
    *told_us = self->now_us;
    return rc;
}

static int s_check (replica_t *self, effects_t *effects)
{
    if (self->records.walked)
        return STORE_OK;
    int rc = census_walk (&self->records);
    uint32_t wrong = self->records.recount.wrong;
    if (self->records.walked && wrong > 0)
        effects_log (effects, LEVEL_WARNING,
                     "the saved key counts and checksums differed from the records in %u "
                     "partition%s, and were corrected; "
                     "if this happens again, check the disk and the memory",
                     wrong, wrong == 1 ? "" : "s");
    return rc;
}

int audit_walk (replica_t *self, effects_t *effects)
{
    audit_t *audit = &self->audit;
    int rc = self->records.counted ? s_check (self, effects) : s_count (self, effects);
    if (rc == STORE_OK && self->records.walked)
        rc = store_scrub (self->store, &audit->ended);
    uint64_t others = self->served + self->background;
    uint64_t late_us = audit->due_us > 0 ? self->now_us - audit->due_us : 0;
    uint64_t pause_us =
        others == audit->others ? IDLE_PAUSE_US : BUSY_PAUSE_US + BUSY_SHARE * late_us;
    if (self->records.counted)
        audit->due_us = self->now_us + (pause_us < PAUSE_MOST_US ? pause_us : PAUSE_MOST_US);
    audit->others = others;
    return rc;
}
