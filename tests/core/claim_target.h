/*  claim_target.h - the owners that a new claim finds for these members. */
#ifndef CARTWHEEL_CLAIM_TARGET_H
#define CARTWHEEL_CLAIM_TARGET_H

#include "core/claim.h"

static inline void claim_target (uint32_t partitions, uint8_t n, const member_list_t *members,
                                 uint64_t *owners)
{
    claim_t *claim = claim_new (partitions, n);
    claim_follow (claim, members, owners);
    claim_destroy (&claim);
}

#endif
