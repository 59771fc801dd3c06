/*  frame_sizes.h - the bounds of what an actor exchanges with other nodes (transport.h).
 */
#ifndef CARTWHEEL_FRAME_SIZES_H
#define CARTWHEEL_FRAME_SIZES_H

#include "messages/message.h"
#include "fragments.h"

/*  Sent messages leave room for CURVE's overhead within the limits, because nodes of 0.3.0 accept
 *  no larger ones. */
#define GOSSIP_BYTES (LIMIT_GOSSIP_FRAME_BYTES - LIMIT_SEAL_BYTES)
#define FRAGMENT_BYTES (LIMIT_FRAGMENT_BYTES - LIMIT_SEAL_BYTES)

/*  Gossip accepts frames from non-members, so its frames are small. */
static inline uint64_t frame_sizes_whole (role_id_t role)
{
    return role == ROLE_GOSSIP ? GOSSIP_BYTES : LIMIT_PEER_FRAME_BYTES;
}

/*  Larger frames travel in fragments. Gossip's never do, so non-members cannot occupy memory. */
static inline size_t frame_sizes_fragment (role_id_t role)
{
    return role == ROLE_GOSSIP ? GOSSIP_BYTES : FRAGMENT_BYTES;
}

/*  Returns the max size of a ZeroMQ message from a node, without CURVE's overhead. */
static inline uint64_t frame_sizes_message (role_id_t role)
{
    return role == ROLE_GOSSIP ? LIMIT_GOSSIP_FRAME_BYTES
                               : LIMIT_FRAGMENT_BYTES + FRAGMENTS_HEAD_BYTES;
}

static inline uint32_t frame_sizes_queue (role_id_t role)
{
    return role == ROLE_GOSSIP ? LIMIT_GOSSIP_FRAMES : LIMIT_PEER_FRAMES;
}

#endif
