/*  replace.h - makes a job of the dispatcher read its key first, and write over what it has read.
 *
 *  The job's request is the write, without a context. prior_read.h judges the read, and hot_key.h
 *  says when both are repeated. A value that another client writes in between survives.
 *
 *  A write of several fields, or a delete of all, needs the context of the whole key, but none of
 *  its values. That context lists each counter of the key, unless the read is *narrow*.
 *
 *  A gateway may have a put or delete *decided*. The read is then a decided get, and the write is a
 *  conditional write that merges (gateway-protocol.md). Both are repeated if another conditional
 *  write has come in between. Plain writes cannot defeat it, and their values survive as usual.
 */
#ifndef CARTWHEEL_REPLACE_H
#define CARTWHEEL_REPLACE_H

#include "client/data.h"
#include "hot_key.h"
#include "prior_read.h"

/*  The read must meet this condition. With REPLACE_SAME, its context must have a certain hash.
 *  No job has REPLACE_ABSENT, since only a conditional write keeps two creators apart. */
typedef enum { REPLACE_ANY, REPLACE_ABSENT, REPLACE_PRESENT, REPLACE_SAME } replace_condition_t;

typedef enum {
    REPLACE_MERGES,
    REPLACE_DECIDES,        /* It fails without a majority of the key's owners. */
    REPLACE_DECIDES_IF_ABLE /* It becomes REPLACE_MERGES when downgrade.h says so. */
} replace_method_t;

typedef enum {
    REPLACE_READING,
    REPLACE_UNMET, /* The job has ended, because the read did not meet the condition. */
    REPLACE_HELD,  /* the job has ended before its write, and goes on if it is started again */
    REPLACE_WRITING
} replace_phase_t;

typedef struct replace {
    /* Set by the caller: */
    prior_read_t read; /* `over_damage`, and `best_effort` to force it; a condition ends both */
    hot_key_t hot;     /* without a deadline, nothing is repeated */
    bool shares_time;  /* all requests end by that deadline; else each has the job's time-out */
    bool holds;        /* The job ends after its read, in the phase REPLACE_HELD. */
    bool is_skippable; /* It is a plain set without a result, so key_order.h may leave it out. */
    /* If not empty, all fields that the write changes. The read is then narrow, and the context in
     * the write's reply suits no write of other fields. Borrowed. */
    key_name_list_t names;
    uint32_t spare_shares; /* With up to so many shares of other counters, it is not narrow. */
    replace_condition_t condition;
    replace_method_t method;
    /* A decided put also deletes all else that its context covers. Unlike a plain put, it would
     * otherwise keep the key's expiry time. The caller may set this while the job is held. */
    bool clears_key;
    uint64_t hash, (*hash_of) (cw_bytes_t key, cw_bytes_t context);
    /* After `hot.deadline_ms`, no write begins if this says that nobody waits. May be NULL. */
    bool (*is_abandoned) (const struct replace *self);
    /* Results, of the last read: */
    replace_phase_t phase;
    bool unread; /* No owner has answered, so the write leaves siblings */
    bool narrow; /* The context lacks the counters of other fields. */
    cw_status_t found;
    size_t siblings;              /* that a put replaces */
    size_t read_bytes;            /* of the read's reply */
    uint64_t read_ms;             /* when the read's reply came */
    bytes_t context;              /* The caller frees it after the job. */
    uint8_t tag[LIMIT_TAG_BYTES]; /* of a decided read; the caller of a held job may change it */
    /* Internal: */
    bool needs_quorum; /* The write is `strict`, or for each region. The dispatcher sets this. */
    cw_call_t get;
    change_t changes[2]; /* of a decided write */
    key_name_t only;     /* Its field, if any. The read is then narrow, as with `names`. */
    cw_bytes_t field;
    bool times, fields, widened;
} replace_t;

/*  Derives the read from the write, whose bytes it borrows. */
void replace_init (replace_t *self, const cw_call_t *write, const cw_call_options_t *with);

/*  Replaces the prepared write by the read, or after the read gives the write its context. */
void replace_prepare (replace_t *self, data_request_t *prepared);
/*  Takes the outcome of a request, and consumes the reply to a read. Returns the pause before the
 *  next request in ms, or -1 if the job ends. It may change the status and the message then.
 *  `absence` and `lacked_time` are as in dispatch_t. */
int replace_take (replace_t *self, cw_status_t *status, absence_t absence, bool lacked_time,
                  data_request_t **decoded, char message[CALL_MESSAGE_CHARS]);

#endif
