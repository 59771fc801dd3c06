/*  read_answer.h - answers a coordinator's read with the key's state, or with its hash.
 *
 *  If the read allows it, the hash stands for a large state (coordinator/digests.h). The record's
 *  header has that hash, so the value can stay on disk. For a small record, a look at the header
 *  would be a wasted search. So the header comes first only if the last such record was large, or
 *  if the coordinator expects a large one. Damage behind the header is found by the next whole
 *  read, or by the scrub.
 */
#ifndef CARTWHEEL_REPLICA_READ_ANSWER_H
#define CARTWHEEL_REPLICA_READ_ANSWER_H

#include "replica_state.h"

/*  Probes the header for a read that accepts a digest. With STORE_OK, `probed_digest` answers that
 *  read. STORE_COLD: a page was noted. After any other result, the read needs the whole record. */
int read_answer_probe (replica_t *self, place_t place);

/*  Handles a MESSAGE_read. */
void read_answer_send (replica_t *self, const message_t *message);

#endif
