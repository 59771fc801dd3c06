/*  prefix_sample.h - estimates which prefixes fill the disk, for `prefixes` and the dashboard.
 *
 *  Keys are listed in the order of their hashes, so the first partitions are a random sample. The
 *  last listed hash tells the sample's share of all keys. Each key of the sample is read, because
 *  no listing has sizes or expiry times. A few very large keys may be missed, or count many times.
 */
#ifndef CARTWHEEL_PREFIX_SAMPLE_H
#define CARTWHEEL_PREFIX_SAMPLE_H

#include <jansson.h>

#include "client/cartwheel.h"
#include "messages/bytes.h"

#define PREFIX_SAMPLE_COUNT 20000u
constexpr uint64_t PREFIX_SAMPLE_MS = 5'000;
#define PREFIX_SAMPLE_ROWS_COUNT 20u

typedef struct {
    bytes_t prefix;    /* of the stored keys; groups are formed by what follows it */
    int database;      /* of Redis; -1: all */
    uint64_t max_keys; /* The sample ends at the first of these two bounds. */
    uint64_t max_ms;
} prefix_sample_options_t;

/*  Reads a sample. After CW_OK, `*result` is a new document with these members:
 *
 *      estimate        true, unless all keys were read
 *      sampled, share  the number of keys that were read, and their share of all, from 0 to 1
 *      prefixes        the largest groups, each with `prefix` (as key_print has it) and `database`
 *      others, total   the remaining keys, and all
 *
 *  A group and those two have `keys`, `bytes` and `lasting_bytes`, which never expire. They are of
 *  one replica, and are scaled to all keys. Any other status sets the client's error. */
cw_status_t prefix_sample_run (cw_client_t *client, const prefix_sample_options_t *options,
                               json_t **result);

#endif
