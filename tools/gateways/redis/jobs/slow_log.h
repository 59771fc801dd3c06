/*  slow_log.h - SLOWLOG, with where each command has waited, and the histogram of all latencies.
 *
 *  An entry has the command's name and keys, and no other argument, since even a member of a set
 *  may be a secret. Its last word tells the waits, because libraries accept no further field. A
 *  client with a token sees and resets only the entries of that token.
 */
#ifndef CARTWHEEL_SLOW_LOG_H
#define CARTWHEEL_SLOW_LOG_H

#include "messages/certificate.h"
#include "tools/gateways/redis/commands/verb.h"

#define SLOW_LOG_COUNT 128u
#define SLOW_LOG_BUCKETS_COUNT 15u

typedef enum { WAIT_READ, WAIT_WRITE, WAIT_RUN, WAITS_COUNT } wait_t;

/*  How a root job has spent its time. The rest was spent in the gateway's queues. */
typedef struct {
    uint64_t us[WAITS_COUNT];
    uint64_t until_us; /* The time until then is counted, so parallel waits count once. */
    unsigned requests, defeats;
} waits_t;

typedef struct {
    bytes_t reply; /* the entry in RESP; owned */
    bool has_token;
    uint8_t token[LIMIT_PUBLIC_KEY_BYTES];
} slow_entry_t;

/*  A zeroed log is empty, and takes no entries. */
typedef struct {
    uint64_t min_us;                      /* --slowlog */
    slow_entry_t entries[SLOW_LOG_COUNT]; /* The oldest comes first. */
    size_t count;
    int64_t next_id;
    uint64_t buckets[SLOW_LOG_BUCKETS_COUNT]; /* Each command is in one at most. */
} slow_log_t;

extern const verb_t slow_log_verbs[]; /* the subcommands */

/*  Notes a time that the job, or its root, has spent so. */
void slow_log_note_wait (struct job *job, wait_t wait, uint64_t from_us, uint64_t until_us);
/*  Counts a request to the nodes for the job's root. `defeated`: it has ended with `changed`. */
void slow_log_note_request (struct job *job, bool defeated);
/*  Takes a root job that has ended, and still has its children. Logs it if it was slow. */
void slow_log_note_end (const struct job *job);
void slow_log_clear (slow_log_t *self);

/*  Counts the time from a command's arrival to its reply. */
void slow_log_count (slow_log_t *self, uint64_t took_us);
/*  Writes the histogram for Prometheus. `count` and `sum_us` are those of all commands. */
void slow_log_write_histogram (const slow_log_t *self, uint64_t count, uint64_t sum_us,
                               buffer_t *text);

#endif
