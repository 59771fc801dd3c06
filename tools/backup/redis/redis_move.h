/*  redis_move.h - what `import --redis` and `export --redis` share: both sides, and the rounds.
 *
 *  A *round* is *whole* if the target then has each write that the source had acknowledged before
 *  the round began. A live move makes rounds until SIGTERM or SIGINT, and ends with a whole one
 *  that began after the signal. So nothing is lost if the application has stopped writing by then.
 */
#ifndef CARTWHEEL_REDIS_MOVE_H
#define CARTWHEEL_REDIS_MOVE_H

#include "move_table.h"
#include "redis_loader.h"
#include "redis_source.h"
#include "tools/cli/key_scan.h"
#include "tools/common/progress_bar.h"

constexpr uint64_t REDIS_MOVE_PASSWORD_BYTES = 4096;

typedef enum {
    REDIS_ROUND_WHOLE,
    REDIS_ROUND_BEHIND, /* It has made progress, and the next one follows at once. */
    REDIS_ROUND_FAILED  /* `why` says why, and `fatal` whether a later round may succeed. */
} redis_round_t;

typedef struct {
    options_t options; /* a view of the command's, with an r that sees each acknowledged write */
    cw_client_t *client;
    redis_source_options_t redis;
    char password[REDIS_MOVE_PASSWORD_BYTES];
    redis_source_t *source;
    redis_loader_t loader;
    move_table_t table;
    progress_bar_t progress; /* zeroed between two scans */
    size_t done;
    uint64_t written; /* the number of writes and deletes in the target */
    size_t backlog;   /* the number of changed keys that wait to be read from Redis */
    bool shows_backlog;
    uint64_t round_began_ms, backlog_told_ms;
    bool reads_replica; /* The user has chosen a replica. */
    unsigned pause_ms;  /* after a whole round; the caller may change it */
    bool last;          /* The present round began after the signal, or the move is not live. */
    char *why;
    bool fatal;
    bool source_lost;      /* The source may have lost keys, and `why` has its own advice. */
    command_exit_t status; /* with which the failure in `why` would end the command */
    int signals;           /* a descriptor, or -1 */
    uint64_t signalled_ms;
} redis_move_t;

/*  Returns a usage error of --redis and of REDIS_OPTIONS, or NULL. */
const char *redis_move_check (const options_t *options);

/*  Connects to both sides, or prints the error. Call redis_move_close in any case. */
command_exit_t redis_move_open (redis_move_t *self, const options_t *options, cw_client_t *client);
void redis_move_close (redis_move_t *self);

/*  These show the progress of a scan of Redis. Between two scans, the second does nothing. */
void redis_move_begin_progress (redis_move_t *self, const char *title);
void redis_move_show_progress (redis_move_t *self, size_t more);
void redis_move_end_progress (redis_move_t *self);

/*  Returns a line that names the key, which the caller frees. The second prints it. */
char *redis_move_describe (const redis_key_t *key, const char *why);
void redis_move_name (redis_move_t *self, const redis_key_t *key, const char *why);
/*  Enters the outcome of a page's writes in the table, and names each new refusal. */
void redis_move_note (redis_move_t *self, const redis_page_t *page);
/*  Lists the selected keys of the cluster by their stored names. On failure, prints the error. */
command_exit_t redis_move_list (redis_move_t *self, key_scan_visit_fn *visit, void *argument);
/*  Returns true if the options select the key with this stored name. */
bool redis_move_selects (const redis_move_t *self, bytes_t stored);

/*  Records a failure, unless there is one, and frees `why` later. Returns false. */
bool redis_move_fail (redis_move_t *self, bool fatal, char *why);
/*  Records the failure that the target, "Redis" or "the cluster", already has this key. */
void redis_move_refuse_target (redis_move_t *self, const char *target, const redis_key_t *key);
/*  These return true if all is well, and otherwise record the failure. The first also fails if a
 *  second signal has come. */
bool redis_move_check_link (redis_move_t *self, const redis_link_t *link);
bool redis_move_check_loader (redis_move_t *self);
/*  Prints the recorded failure, and returns its exit status. */
command_exit_t redis_move_report (redis_move_t *self);
/*  Replaces the connection to Redis. Returns false after a failure. */
bool redis_move_reconnect (redis_move_t *self);
/*  Refreshes the source, and fails if a failover has made it a replica. */
bool redis_move_refresh (redis_move_t *self);

/*  Reads the keys with these names from Redis. `take` clears each page, and returns false
 *  after a failure, as this function does. */
bool redis_move_read_names (redis_move_t *self, const key_table_t *names,
                            bool (*take) (void *argument, redis_page_t *page), void *argument);
/*  Notes the backlog, and prints it from time to time if the round is long. */
void redis_move_show_backlog (redis_move_t *self, size_t count);

/*  Makes rounds, and prints the summary. `verb` is "import" or "export". */
command_exit_t redis_move_run (redis_move_t *self, const char *verb,
                               redis_round_t (*round) (void *argument), void *argument);

#endif
