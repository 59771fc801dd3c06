/*  decided_get.c - see decided_get.h. */
#include "decided_get.h"

#include "core/key/key_expiry.h"
#include "proposer_state.h"

bool decided_get_restart_if_expired (const coordinator_t *self, operation_t *operation,
                                     const object_t *object)
{
    proposer_state_t *paxos = operation->paxos;
    if (!key_expiry_falls_between (object, paxos->first_look_ms, self->time_ms))
        return false;
    paxos->first_look_ms = self->time_ms;
    paxos->floor = 0;
    return true;
}

bool decided_get_take_look (const coordinator_t *self, operation_t *operation, const object_t *seen,
                            const object_t *base)
{
    proposer_state_t *paxos = operation->paxos;
    if (paxos->floor == 0) {
        uint64_t next = revisions_last (base->revisions) + 1;
        paxos->awaited = ballot_promised (seen);
        paxos->floor = next > paxos->awaited.us ? next : paxos->awaited.us;
    }
    bool closed =
        paxos_is_closed (seen, paxos->awaited) || revisions_last (seen->revisions) >= paxos->floor;
    return closed && !decided_get_restart_if_expired (self, operation, seen);
}
