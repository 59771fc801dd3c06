/*  summary.c - see summary.h. */
#include "summary.h"

#include <string.h>

#include "core/hash.h"
#include "messages/minmax.h"
#include "census.h"

#define SUMMARY_FORMAT 2u
constexpr uint64_t REST_BYTES = 256 << 10; /* so that a small store does not rewrite all the time */
constexpr uint64_t FIRST_SLICE_BYTES = 64 << 10; /* of the first rewrite, in one batch */
constexpr int64_t ROW_BYTES = 48;                /* that a row takes beside its deltas */
constexpr uint64_t PADDED_BYTES = 448;           /* of a row that later commits fill up */
constexpr uint64_t FULL_BYTES = PADDED_BYTES - 48;
/* With the deltas of 8 more writes, a row of this size fits into a leaf of 4 KB. */
constexpr uint64_t SPLIT_BYTES = 800;
#define TRIMMED_MAX 4u /* rows for each new one, if many are obsolete */

constexpr uint64_t PREFIX_BYTES = sizeof STORE_SUMMARY_PREFIX - 1;
constexpr uint64_t NUMBER_BYTES = 6;
constexpr uint64_t KEY_BYTES = PREFIX_BYTES + NUMBER_BYTES;
#define HEAD 0u /* the number of that row */
enum { AT_PARTITIONS = 1, AT_FIRST = 5, AT_MEMBERS = AT_FIRST + NUMBER_BYTES };
constexpr uint64_t HEAD_BYTES = AT_MEMBERS + 8;

/*  In folders of all releases, each row of STORE_MEMBERS decodes as a member. So a row is an empty
 *  member, and its content is one more field: a bin, whose size ends these bytes. */
static const uint8_t s_wrapper[] = {0xdc, 0, 19, 0,    0xa1, '-',  0xa0, 0xa0, 0xa0, 0xa0,
                                    0,    0, 0,  0,    0,    0xc4, 0,    0xc2, 0,    0,
                                    0x90, 0, 0,  0xc6, 0,    0,    0,    0};
constexpr uint64_t SIZE_BYTES = 4;

/* ---- rows ---- */

static bytes_t s_key (uint8_t data[KEY_BYTES], uint64_t number)
{
    memcpy (data, STORE_SUMMARY_PREFIX, PREFIX_BYTES);
    bytes_write_number (data + PREFIX_BYTES, number, NUMBER_BYTES);
    return bytes_view (data, KEY_BYTES);
}

/*  Writes a row whose content follows room for the wrapper. */
static int s_put (const summary_t *self, uint64_t number, uint8_t *row, size_t size)
{
    uint8_t key[KEY_BYTES];
    memcpy (row, s_wrapper, sizeof s_wrapper);
    bytes_write_number (row + sizeof s_wrapper - SIZE_BYTES, size - sizeof s_wrapper, SIZE_BYTES);
    return store_put (self->records->store, STORE_MEMBERS, s_key (key, number),
                      bytes_view (row, size));
}

static int s_delete (const summary_t *self, uint64_t number)
{
    uint8_t key[KEY_BYTES];
    return store_delete (self->records->store, STORE_MEMBERS, s_key (key, number));
}

static int s_put_head (const summary_t *self)
{
    uint8_t row[sizeof s_wrapper + HEAD_BYTES], *head = row + sizeof s_wrapper;
    head[0] = SUMMARY_FORMAT;
    bytes_write_number (head + AT_PARTITIONS, self->records->merkle.partitions, 4);
    bytes_write_number (head + AT_FIRST, self->first, NUMBER_BYTES);
    bytes_write_number (head + AT_MEMBERS, self->members_hash, 8);
    return s_put (self, HEAD, row, sizeof row);
}

static void s_begin_row (summary_t *self)
{
    buffer_trim (&self->row.bytes);
    buffer_append (&self->row.bytes, s_wrapper, sizeof s_wrapper);
    self->row.last = 0;
    self->committed = sizeof s_wrapper;
}

/*  Of the deltas of the open batch. */
static size_t s_row_bytes (const summary_t *self)
{
    return self->row.bytes.size - self->committed;
}

static bool s_is_new_row (const summary_t *self)
{
    return self->committed == sizeof s_wrapper;
}

/*  A small row is padded with zeros, so that the next commits change it in place. Berkeley DB then
 *  logs only the new bytes, and there are fewer rows to insert and delete. */
static int s_commit (void *argument)
{
    static const uint8_t zeros[PADDED_BYTES];
    summary_t *self = argument;
    buffer_t *row = &self->row.bytes;
    size_t size = row->size;
    if (s_row_bytes (self) == 0)
        return STORE_OK;
    self->credit += (int64_t) s_row_bytes (self) + (s_is_new_row (self) ? ROW_BYTES : 0);
    buffer_append (row, zeros, size < PADDED_BYTES ? PADDED_BYTES - size : 0);
    int rc = s_put (self, self->next, row->data, row->size);
    self->committed = row->size = size;
    if (size >= FULL_BYTES) {
        self->next++;
        s_begin_row (self);
    }
    return rc;
}

/* ---- the members ---- */

static bool s_hash_row (void *argument, bytes_t key, bytes_t value)
{
    *(uint64_t *) argument ^= merkle_key_hash (hash_bytes (key), hash_bytes (value));
    return true;
}

static int s_hash_members (summary_t *self)
{
    self->members_hash = 0;
    return store_scan (self->records->store, STORE_MEMBERS, bytes_view (NULL, 0),
                       bytes_text (STORE_SUMMARY_PREFIX), 0, s_hash_row, &self->members_hash);
}

int summary_follow_members (summary_t *self)
{
    if (self->records == NULL)
        return STORE_OK;
    uint64_t before = self->members_hash;
    int rc = s_hash_members (self);
    return rc == STORE_OK && self->first != 0 && self->members_hash != before ? s_put_head (self)
                                                                              : rc;
}

/* ---- reading ---- */

static void s_read_head (summary_t *self, bytes_t head)
{
    if (head.size == HEAD_BYTES && head.data[0] == SUMMARY_FORMAT &&
        bytes_read_number (head.data + AT_PARTITIONS, 4) == self->records->merkle.partitions &&
        bytes_read_number (head.data + AT_MEMBERS, 8) == self->members_hash)
        self->first = bytes_read_number (head.data + AT_FIRST, NUMBER_BYTES);
}

/*  Applies a row, and notes how far a rewrite has come. False if it is malformed. */
static bool s_replay (summary_t *self, uint64_t number, bytes_t deltas)
{
    const merkle_t *merkle = &self->records->merkle;
    for (uint64_t last = 0; deltas.size > 0 && deltas.data[0] != 0;) {
        delta_t delta;
        if (!delta_read (&deltas, &last, merkle_leaf_bits (merkle), merkle->partitions, &delta))
            return false;
        census_apply (self->records, &delta);
        if (delta.emptied == 0)
            continue;
        self->partition = delta.partition + delta.emptied;
        if (delta.partition == 0 || self->partition == merkle->partitions)
            self->rewrite_row = self->partition == merkle->partitions ? 0 : number;
    }
    return true;
}

static bool s_read_row (void *argument, bytes_t key, bytes_t value)
{
    summary_t *self = argument;
    if (key.size != KEY_BYTES || value.size <= sizeof s_wrapper)
        return true;
    uint64_t number = bytes_read_number (key.data + PREFIX_BYTES, NUMBER_BYTES);
    bytes_t content = bytes_view (value.data + sizeof s_wrapper, value.size - sizeof s_wrapper);
    if (number == HEAD) {
        s_read_head (self, content);
        return true;
    }
    bool follows = number == self->first || number == self->next;
    if (self->first != 0 && number >= self->first && !(follows && s_replay (self, number, content)))
        self->first = 0;
    if (self->next == 1)
        self->oldest = number;
    self->next = number + 1;
    return true;
}

static int s_read (summary_t *self, records_t *records)
{
    *self = (summary_t){.records = records, .oldest = 1, .next = 1};
    int rc = s_hash_members (self);
    if (rc == STORE_OK)
        rc = store_scan (records->store, STORE_MEMBERS, bytes_text (STORE_SUMMARY_PREFIX),
                         bytes_view (NULL, 0), 0, s_read_row, self);
    records->counted = rc == STORE_OK && self->first >= self->oldest && self->first < self->next;
    if (!records->counted) {
        self->first = self->rewrite_row = 0;
        census_apply (records, &(delta_t){.emptied = records->merkle.partitions});
    }
    return rc;
}

int summary_open (summary_t *self, records_t *records, uint32_t rest_bytes)
{
    int rc = s_read (self, records);
    self->rest = rest_bytes > 0 ? rest_bytes : REST_BYTES;
    buffer_init (&self->row.bytes, SIZE_MAX);
    s_begin_row (self);
    records->journal = records->counted ? &self->row : NULL;
    store_before_commit (records->store, s_commit, self);
    return rc == STORE_OK && !records->counted ? s_delete (self, HEAD) : rc;
}

void summary_close (summary_t *self)
{
    if (self->records != NULL) {
        store_before_commit (self->records->store, NULL, NULL);
        self->records->journal = NULL;
    }
    buffer_clear (&self->row.bytes);
    self->records = NULL;
}

int summary_verify (store_t *store, uint32_t partitions, uint32_t *wrong)
{
    records_t records;
    summary_t summary;
    records_init (&records, store, partitions);
    int rc = s_read (&summary, &records);
    if (rc == STORE_OK && !records.counted)
        rc = STORE_ABSENT;
    store_set_blocking (store, true);
    while (rc == STORE_OK && !records.walked)
        rc = census_walk (&records);
    store_set_blocking (store, false);
    *wrong = records.recount.wrong;
    records_clear (&records);
    return rc;
}

/* ---- rewrites ---- */

/*  Logs the next partition, with the empty ones before it. */
static void s_log_partition (summary_t *self)
{
    const records_t *records = self->records;
    unsigned bits = merkle_leaf_bits (&records->merkle);
    uint32_t last = self->partition;
    while (last + 1 < records->merkle.partitions && census_is_empty (records, last))
        last++;
    size_t before = s_row_bytes (self);
    uint32_t look = (1u << bits) / 2;
    delta_write (&self->row, bits,
                 &(delta_t){.partition = self->partition, .emptied = last + 1 - self->partition});
    census_describe (records, last, &self->row);
    self->partition = last + 1;
    /* The commit credits these bytes too. The look at the leaves counts, even if few are used. */
    self->credit -= 2 * (int64_t) (s_row_bytes (self) - before) + MIN_OF (look, self->rest);
}

/*  Goes on with the rewrite, or begins one, as far as the credit allows. */
static int s_advance_rewrite (summary_t *self)
{
    uint32_t partitions = self->records->merkle.partitions;
    if (self->rewrite_row == 0) {
        self->rewrite_row = self->next;
        self->partition = 0;
        self->records->journal = &self->row;
    }
    while (self->credit > 0 && self->partition < partitions)
        s_log_partition (self);
    if (self->partition < partitions)
        return STORE_OK;
    self->first = self->rewrite_row;
    self->rewrite_row = 0;
    self->credit = -(int64_t) self->rest - (int64_t) s_row_bytes (self);
    return s_put_head (self);
}

/*  One row goes for each new one, so that the file keeps its size. Its last page is then rarely
 *  freed, which would flush the log. */
static int s_trim (summary_t *self)
{
    uint64_t kept = self->first != 0 ? self->first : self->rewrite_row;
    unsigned max = kept - self->oldest > self->next - kept ? TRIMMED_MAX : 1;
    int rc = STORE_OK;
    for (unsigned i = 0; i < max && self->oldest < kept && rc == STORE_OK; i++)
        rc = s_delete (self, self->oldest++);
    return rc;
}

static int s_give_up (summary_t *self)
{
    self->first = self->rewrite_row = 0;
    self->records->journal = NULL;
    self->next += !s_is_new_row (self);
    s_begin_row (self);
    return s_delete (self, HEAD);
}

bool summary_due (const summary_t *self)
{
    const records_t *records = self->records;
    return records != NULL && records->counted && self->first == 0 && !self->paused &&
           records->keys + records->tombstones > 0;
}

int summary_tend (summary_t *self, uint64_t disk_free)
{
    if (self->records == NULL)
        return STORE_OK;
    self->paused = disk_free < LIMIT_DISK_RESERVE_BYTES / (self->paused ? 1 : 2);
    if (self->paused)
        return self->records->journal != NULL ? s_give_up (self) : STORE_OK;
    if (summary_due (self))
        self->credit = 2 * FIRST_SLICE_BYTES;
    else if (s_row_bytes (self) == 0)
        return STORE_OK;
    int rc = self->credit > 0 ? s_advance_rewrite (self) : STORE_OK;
    return rc == STORE_OK && s_is_new_row (self) ? s_trim (self) : rc;
}

int summary_split (summary_t *self, uint64_t disk_free)
{
    if (self->row.bytes.size < SPLIT_BYTES || self->first == 0)
        return STORE_OK;
    int rc = summary_tend (self, disk_free);
    return rc == STORE_OK ? s_commit (self) : rc;
}
