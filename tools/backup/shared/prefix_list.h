/*  prefix_list.h - the prefixes of `export --exclude`, whose keys a backup leaves out.
 *
 *  A list is a run of bytes, as a backup's files store it: the prefixes as they were typed,
 *  in order, each with a NUL behind it. An empty run has none. A prefix within a Redis database is
 *  that of its stored keys, as key_print writes it.
 */
#ifndef CARTWHEEL_PREFIX_LIST_H
#define CARTWHEEL_PREFIX_LIST_H

#include "messages/bytes.h"
#include "tools/cli/options.h"

constexpr uint64_t PREFIX_LIST_MAX_BYTES = 65'536;

/*  Returns a usage error of --exclude or --exclude-in, or NULL. */
const char *prefix_list_check (const options_t *options);
/*  Returns the prefixes of --exclude and --exclude-in, after prefix_list_check. The caller owns
 *  them. */
bytes_t prefix_list_read (const options_t *options);
/*  Returns true if bytes from a file are such a list. */
bool prefix_list_is_valid (bytes_t list);
/*  Returns true if the key has one of the prefixes, as key_begins reads them. */
bool prefix_list_has (bytes_t list, bytes_t key);
/*  Removes the prefixes that the key has. */
void prefix_list_strike (bytes_t *list, bytes_t key);
/*  Warns of the prefixes that are left after all keys were struck. */
void prefix_list_warn (bytes_t unmatched);
/*  Returns the prefixes as a list for a sentence. The caller frees it. */
char *prefix_list_print (bytes_t list);

#endif
