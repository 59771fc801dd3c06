/*  options.h - the command line of `cartwheel`: options anywhere, then a command and its arguments.
 *
 *  Only what begins with two dashes is an option, so that a key or a value may begin with one; `--` ends the options.
 */
#ifndef CARTWHEEL_OPTIONS_H
#define CARTWHEEL_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>

#include "client/cartwheel.h"

#define OPTIONS_NODE "tcp://127.0.0.1:7101"
#define OPTIONS_TIMEOUT_MS 3000

/*  Those of the command bench. */
typedef struct {
    unsigned clients; /* connections */
    unsigned depth;   /* requests that each has in flight */
    unsigned seconds;
    unsigned size;  /* of a value, in bytes */
    unsigned reads; /* per cent */
    unsigned keys;
    unsigned rate;   /* requests a second, answered or not; 0: the next one follows an answer */
    bool clean;      /* its keys are deleted afterwards */
    bool zipfian;    /* some keys are asked for far more often than others */
    const char *csv; /* a file for the figures of each second, or NULL */
    const char *svg; /* a file for a plot, or NULL */
} bench_t;

/*  Those of the command simulate. */
typedef struct {
    unsigned seed;
    unsigned minutes;
    const char **lose; /* each --lose, in order; the array is owned */
    size_t lose_count;
    const char **cut; /* each --cut; likewise */
    size_t cut_count;
} simulate_t;

typedef struct {
    char *endpoints;     /* client endpoints, separated by spaces; owned; NULL: not known yet */
    const char *monitor; /* --monitor, or NULL */
    const char *listen;  /* --listen, or NULL */
    const char *token;   /* --token, a file, or NULL */
    const char *prefix;  /* --prefix, or NULL */
    const char *since;   /* --since, or NULL */
    bool operate;        /* web: the page may change keys and members */
    bool check;          /* status: ends with 3 unless all can be read and written */
    bool wait;           /* status: waits for that */
    bool
        merge; /* join: also from a cluster that holds data; import: what was replaced since stays so */
    bool all;             /* monitor: every member */
    bool brief;           /* monitor: short lines */
    bool yes;             /* delete: without a question */
    bool raw;             /* get: the bytes and nothing else */
    bool ascii;           /* get, keys: other bytes than printable ASCII as \xNN */
    bool revive;          /* import: what was replaced or deleted since comes back */
    bool json_lines;      /* export, import: the format */
    bool csv;             /* likewise */
    bool skip_bad;        /* import: bad lines do not stop the good ones */
    const char *encoding; /* import: --encoding, or NULL */
    bool lose_data;       /* remove: also a member whose data nobody else has */
    const char **zones;   /* each --zone, in order; the array is owned */
    size_t zones_count;
    double *weights; /* each --weight; owned */
    size_t weights_count;
    bench_t bench;
    simulate_t simulate;
    cw_certificate_t *certificate; /* --certificate; owned; NULL: without CURVE */
    cw_certificate_t *server_keys; /* each --server-key, one for each node; owned */
    size_t server_keys_count;
    int timeout_ms;
    bool timed; /* --timeout was given */
    unsigned r; /* 0: the cluster's */
    unsigned w;
    uint32_t ttl;      /* put: seconds; 0: the value stays */
    const char *field; /* put, get, delete, add: --field, or NULL: the key's own value */
    bool fields;       /* get: all of them */
    bool strict;
    bool json;
    bool help;
    bool version;
    const char *command;    /* NULL: none was given */
    const char **arguments; /* the command's; the array is owned */
    size_t count;
} options_t;

/*  Reads the command line. 0, or -1 after a sentence on standard error. options_clear in both cases. */
int options_parse (options_t *self, int argc, char *argv[]);
/*  Fills in what the command line leaves out of endpoints and certificates (cw_find_cluster). 0, or -1 after a sentence on standard
 *  error. */
int options_find_cluster (options_t *self);
void options_clear (options_t *self);

/*  Whether export or import uses JSON Lines or CSV. */
bool options_text_format (const options_t *self);

/*  The field that --field names; empty: none. */
cw_bytes_t options_field (const options_t *self);

#endif
