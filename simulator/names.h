/*  names.h - the names of a run's keys and fields. */
#ifndef CARTWHEEL_SIM_NAMES_H
#define CARTWHEEL_SIM_NAMES_H

#include "sim_state.h"

/*  The name of a field, by a number below NAMES_FIELDS. Field 0 has the empty name. */
#define NAMES_FIELDS 4u
bytes_t names_field (uint8_t field);
/*  The name of a key. */
bytes_t names_key (uint32_t key, char *text, size_t size);
/*  The number of a key by its name, or UINT32_MAX. */
uint32_t names_key_number (const sim_t *sim, bytes_t name);

/*  Workloads that run beside the main clients have three further families of keys, which are not in
 *  the history. These functions name and number them. The number of any other key is UINT32_MAX. */
#define NAMES_LOCKS_COUNT 16u
bytes_t names_lock (uint32_t key, char *text, size_t size);
uint32_t names_lock_number (bytes_t name);
bytes_t names_redis (uint32_t key, char *text, size_t size);
uint32_t names_redis_number (bytes_t name);
bytes_t names_burst (uint32_t key, char *text, size_t size);
uint32_t names_burst_number (bytes_t name);
#define NAMES_SCENE "scene" /* the one key of a plan with a `scene` */
/*  Returns true for these four kinds of key. */
bool names_is_aside (bytes_t name);

#endif
