/*  summary.h - the census (census.h) on disk, so that a start does not read the records.
 *
 *  It is a log of deltas (delta.h). Each commit that changes the census appends to it, in the
 *  same transaction, so no crash separates the two. A *rewrite* goes through the partitions, and
 *  logs each one as emptied and filled anew. It writes about as many bytes as the changes do. When
 *  it ends, the log before it is obsolete, and each new row deletes an old one. A start reads at
 *  most two rewrites.
 *
 *  The head row names the first row that counts. Without it there is no summary.
 *
 *  Folders on which 0.3.0 or 0.4.0 ran last may have an outdated summary. So the head has a
 *  hash of the identity and the members. Each process writes its nonce there before it changes a
 *  record, and so does a salvage. Only a process that keeps the summary renews that hash.
 */
#ifndef CARTWHEEL_REPLICA_SUMMARY_H
#define CARTWHEEL_REPLICA_SUMMARY_H

#include "actors/replica/records.h"

/*  Rows are numbered from 1. */
typedef struct {
    records_t *records;
    deltas_t row;          /* The last row of the log. */
    size_t committed;      /* How many bytes of `row` come before those of the open batch. */
    uint64_t oldest;       /* the first row on disk */
    uint64_t first;        /* the first row that counts; 0: there is no head */
    uint64_t next;         /* the number of `row` */
    uint64_t rewrite_row;  /* The row in which the running rewrite began, or 0 if none runs. */
    uint32_t partition;    /* The next partition of the running rewrite. */
    int64_t credit;        /* bytes that rewrites may write */
    uint32_t rest;         /* bytes of changes between two rewrites */
    uint64_t members_hash; /* The hash of the identity and the members, as the head row has it. */
    bool paused;           /* The summary is paused, because the disk is too full. */
} summary_t;

/*  Reads the summary into fresh `records`, which are then `counted`. They stay fresh if there is no
 *  valid one. Until summary_close, each commit of the store includes the changes of their census.
 *  `rest_bytes` 0: the default. STORE_OK or STORE_FAILED. */
int summary_open (summary_t *self, records_t *records, uint32_t rest_bytes);
/*  May be called on a zeroed summary. */
void summary_close (summary_t *self);

/*  Call it before the end of each batch: it goes on with the rewrite, and deletes obsolete rows. On
 *  a nearly full disk it gives the summary up, since deletes need the space. STORE_OK or
 *  STORE_FAILED. */
int summary_tend (summary_t *self, uint64_t disk_free);
/*  Call it between the steps of a batch: it ends a long row. A row of over 1 KB would take a whole
 *  page, and a start would read twice as much. STORE_OK or STORE_FAILED. */
int summary_split (summary_t *self, uint64_t disk_free);
/*  Whether the first rewrite waits for summary_tend. Later ones advance only with writes. */
bool summary_due (const summary_t *self);
/*  Call it in each batch that changes another row of STORE_MEMBERS, or the next start discards the
 *  summary. STORE_OK or STORE_FAILED. */
int summary_follow_members (summary_t *self);

/*  Compares the summary of a store with its records, and changes nothing. `wrong` gets the number
 *  of partitions that differ. STORE_OK, STORE_FAILED, or STORE_ABSENT without a valid summary. */
int summary_verify (store_t *store, uint32_t partitions, uint32_t *wrong);

#endif
