/*  names.h - the names of a run's keys and fields. */
#ifndef CARTWHEEL_SIM_NAMES_H
#define CARTWHEEL_SIM_NAMES_H

#include "sim_state.h"

/*  The name of a field, by a number below NAMES_FIELDS. Field 0 has the empty name. */
#define NAMES_FIELDS 4u

#define NAMES_SCENE "scene" /* the key of scene.h */
bytes_t names_field (uint8_t field);
/*  The name of a key. */
bytes_t names_key (uint32_t key, char *text, size_t size);
/*  The number of a key by its name, or UINT32_MAX. */
uint32_t names_key_number (const sim_t *sim, bytes_t name);

/*  These functions name and number the keys of lock_clients.h and redis_clients.h. The number of
 *  any other key is UINT32_MAX. */
bytes_t names_lock (uint32_t key, char *text, size_t size);
uint32_t names_lock_number (bytes_t name);
bytes_t names_redis (uint32_t key, char *text, size_t size);
uint32_t names_redis_number (bytes_t name);
/*  These name and number a key of burst.h, turn_clients.h or purge_backlog.h. */
bytes_t names_burst (uint32_t key, char *text, size_t size);
uint32_t names_burst_number (bytes_t name);
/*  Returns true for these three kinds of key. */
bool names_is_aside (bytes_t name);

#endif
