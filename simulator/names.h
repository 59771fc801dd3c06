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

/*  These functions name, number and recognise the keys of lock_clients.h. */
bytes_t names_lock (uint32_t key, char *text, size_t size);
uint32_t names_lock_number (bytes_t name);
bool names_is_lock (bytes_t name);

#endif
