/*  handoff_state.h - the state that handoff shares with its hint senders. handoff.c describes the
 *  actor. */
#ifndef CARTWHEEL_HANDOFF_STATE_H
#define CARTWHEEL_HANDOFF_STATE_H

#include "hint_sender.h"

struct handoff {
    uint64_t now_us;    /* The time of the present step, on the steady clock. */
    effects_t *effects; /* The list of the present step; see EFFECTS. */
    uint64_t wall_ms;   /* The wall clock's time in the present step. */
    settings_t settings;
    ring_t *ring;  /* The newest ring, or NULL until gossip has sent one. */
    uint64_t view; /* One number that changes with the owners and their reachability. */
    bool stopping;
    hint_sender_t *hint_senders[ROUTES_DESTINATIONS];
};

#endif
