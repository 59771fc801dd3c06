/*  stop_notice.h - a node that stops tells its peers to send it no more adds.
 *
 *  Only the process that gave a ticket knows whether its add was counted
 *  (core/key/counter_ticket.h). So an add that is sent to an ended process stays unknown. A peer
 *  with the notice sends none, and can tell its client that nothing was counted.
 *
 *  Gossip stops after the coordinator and before the replica, which serves throughout the phases
 *  below.
 */
#ifndef CARTWHEEL_STOP_NOTICE_H
#define CARTWHEEL_STOP_NOTICE_H

#include "core/effects.h"

typedef struct gossip gossip_t;

typedef enum {
    STOP_NOTICE_NONE,
    STOP_NOTICE_HELD,  /* clients that have lost their connection resend through other nodes */
    STOP_NOTICE_SENT,  /* probes have REFUSES_ADDS from here on; the peers are to answer one */
    STOP_NOTICE_KNOWN, /* adds that were sent before arrive, and are answered */
    STOP_NOTICE_OVER
} stop_notice_phase_t;

typedef struct {
    stop_notice_phase_t phase;
    uint64_t since_us; /* When the present phase began. */
} stop_notice_t;

/*  At EVENT_STOP. */
void stop_notice_begin (gossip_t *self);
void stop_notice_tick (gossip_t *self);
/*  When the phase ends at the latest; UINT64_MAX: nothing delays the stop. */
uint64_t stop_notice_wake (const gossip_t *self);

#endif
