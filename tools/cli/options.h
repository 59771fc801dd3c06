/*  options.h - parses the command line of `cartwheel`: a command, its arguments, and options.
 *
 *  Options may stand anywhere. Only words with two dashes are options, so a key or a value may
 *  begin with one dash. `--` ends the options.
 */
#ifndef CARTWHEEL_OPTIONS_H
#define CARTWHEEL_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>

#include "client/cartwheel.h"

#define OPTIONS_NODE "tcp://127.0.0.1:7101"
#define OPTIONS_TIMEOUT_MS 3000

/*  Options of the command bench. */
typedef struct {
    unsigned clients; /* connections */
    unsigned depth;   /* requests that each has in flight */
    unsigned seconds;
    unsigned size;  /* of a value, in bytes */
    unsigned reads; /* per cent */
    unsigned keys;
    unsigned rate;   /* requests a second, for an open loop; 0: closed loop */
    bool clean;      /* its keys are deleted afterwards */
    bool zipfian;    /* keys follow a Zipf distribution */
    const char *csv; /* a file for the figures of each second, or NULL */
    const char *svg; /* a file for a plot, or NULL */
} bench_t;

/*  Options of the command simulate. */
typedef struct {
    unsigned seed;
    unsigned minutes;
    const char **lose; /* each --lose, in order; the array is owned */
    size_t lose_count;
    const char **cut; /* each --cut; likewise */
    size_t cut_count;
} simulate_t;

typedef struct {
    char *endpoints;      /* client endpoints, separated by spaces; owned; NULL: not known yet */
    const char *monitor;  /* --monitor, or NULL */
    const char *listen;   /* --listen, or NULL */
    const char *token;    /* --token, a file, or NULL */
    const char *prefix;   /* --prefix, or NULL */
    const char *since;    /* --since, or NULL */
    bool operate;         /* web: the page may change keys and members */
    bool check;           /* status: exit with 3 unless all keys are available */
    bool wait;            /* status: wait until they are */
    bool merge;           /* join: even from a cluster with data; import: newer data wins */
    bool all;             /* monitor: every member */
    bool brief;           /* monitor: short lines */
    bool yes;             /* delete: do not ask */
    bool raw;             /* get: the bytes and nothing else */
    bool ascii;           /* get, keys: other bytes than printable ASCII as \xNN */
    bool revive;          /* import: restore values replaced or deleted since */
    bool json_lines;      /* export, import: the format */
    bool csv;             /* likewise */
    bool skip_bad;        /* import: bad lines do not stop the good ones */
    const char *encoding; /* import: --encoding, or NULL */
    bool lose_data;       /* remove: even if the member has the last replica of any data */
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
    uint32_t ttl;      /* put: seconds; 0: no expiry */
    const char *field; /* put, get, delete, add: --field, or NULL: the key's own value */
    bool fields;       /* get: all fields */
    bool strict;
    bool json;
    bool help;
    bool version;
    const char *command;    /* NULL: none was given */
    const char **arguments; /* the command's; the array is owned */
    size_t count;
} options_t;

/*  Parses the command line. Returns 0, or prints the error and returns -1. Always call
 *  options_clear afterwards. */
int options_parse (options_t *self, int argc, char *argv[]);
/*  Fills in missing endpoints and certificates with cw_find_cluster. Returns 0, or prints the error
 *  and returns -1. */
int options_find_cluster (options_t *self);
void options_clear (options_t *self);

/*  Whether export or import uses JSON Lines or CSV. */
bool options_text_format (const options_t *self);

/*  The field that --field names; empty: none. */
cw_bytes_t options_field (const options_t *self);

#endif
