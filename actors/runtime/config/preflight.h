/*  preflight.h - finds problems of this machine that would stop a node with a valid configuration.
 *
 *  The check creates and changes nothing. It is no fault if the node already runs and holds its
 *  folder and ports. A file with the addresses of another machine is not checked.
 */
#ifndef CARTWHEEL_PREFLIGHT_H
#define CARTWHEEL_PREFLIGHT_H

#include "config.h"
#include "store/store.h"

/*  Adds a line "FILE: section/name: what is wrong; what would be right" to `faults` for each fault.
 *  True if there is none. */
bool preflight (const config_t *config, const char *file, buffer_t *faults);

/*  Returns true if a failed start would fail again, because this process has too few descriptors,
 *  or may not use a folder, port or certificate of its settings. */
bool preflight_is_denied (const config_t *config);

/*  Reads identity, members, slots and `orphaned` from a data folder; all are zero if it has no
 *  store. Returns 0, or -1 if the store is in use or unreadable. The caller clears `rows` in both
 *  cases. */
int preflight_rows (const char *folder, load_rows_reply_t *rows);

/*  Works as preflight_rows, and returns what `judge` says of the store and its rows. Returns false
 *  if there is no store to judge. */
typedef bool preflight_judge_fn (store_t *store, const load_rows_reply_t *rows);
bool preflight_judge (const char *folder, load_rows_reply_t *rows, preflight_judge_fn *judge);

/*  Checks that the process may open the files and sockets that a node needs; libzmq would abort
 *  otherwise. 0, or -1 with a sentence in `why` (LIMIT_SENTENCE_BYTES). */
int preflight_descriptors (const config_t *config, char *why);

/*  Checks that listen/client can be bound, and frees it again. 0, or -1 with a sentence in `why`
 *  (LIMIT_SENTENCE_BYTES). */
int preflight_client_port (const config_t *config, char *why);

/*  Describes the store's cache in `sentence` (LIMIT_SENTENCE_BYTES); "" if it has none. If the
 *  cache is larger than the memory that this process may use, returns false with a warning. */
bool preflight_cache (const config_t *config, char *sentence);

#endif
