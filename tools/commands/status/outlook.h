/*  outlook.h - the second line of `status`: what fails now, or what another failure would stop.
 *  "Writes" include conditional writes, unless a sentence names those.
 */
#ifndef CARTWHEEL_OUTLOOK_H
#define CARTWHEEL_OUTLOOK_H

#include <stdio.h>

#include "messages/codec.h"

/*  Returns the partitions in which not even fallbacks help a get. */
uint64_t outlook_unread (const status_reply_t *status);

/*  Writes the sentence that says where new keys can be written. The counts are partitions. */
void outlook_describe_new_keys (FILE *out, uint64_t all, uint64_t unwritable, uint64_t ownerless);

/*  Returns the sentences, which the caller frees. `more`: a node of this region has failed already.
 *  `any`: it does not matter which node fails next. */
char *outlook_describe (const status_reply_t *status, bool more, bool any);

/*  If the members that are down are exactly those of one zone, and are several, returns its name.
 *  Otherwise the result is empty. */
bytes_t outlook_failed_zone (const status_reply_t *status);

#endif
