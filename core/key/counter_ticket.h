/*  counter_ticket.h - the right to add to a count once.
 *
 *  A client that got no answer to an add cannot know whether it was counted. So the replica that
 *  counts gives out a ticket first, and takes it once: an add that comes again with the same ticket
 *  is the same add. Only the process that gave a ticket knows whether it was taken. A ticket
 *  therefore names that process, and the actor of its shares (core/key/counter_share.h): with a new
 *  actor earlier shares may be forgotten.
 *
 *  Clients carry tickets as opaque bytes with a checksum, bound to their key like a context.
 */
#ifndef CARTWHEEL_COUNTER_TICKET_H
#define CARTWHEEL_COUNTER_TICKET_H

#include "messages/codec.h"

/*  The bytes for a client. The caller owns them. */
bytes_t counter_ticket_seal (const ticket_t *self);

/*  Reads such bytes. Returns -1 if they are damaged, or belong to another key. */
[[nodiscard]] int counter_ticket_open (bytes_t bytes, uint64_t key_hash, ticket_t *self);

#endif
