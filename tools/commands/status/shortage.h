/*  shortage.h - what a member lacks, if it refuses requests as overloaded. */
#ifndef CARTWHEEL_SHORTAGE_H
#define CARTWHEEL_SHORTAGE_H

#include "health.h"

static inline bool shortage_is_cpu (const member_status_t *member)
{
    return bytes_equal (member->overload, bytes_text ("cpu")) && !member->link_bound;
}

static inline bool shortage_is_disk (const member_status_t *member)
{
    return bytes_equal (member->overload, bytes_text ("disk"));
}

static inline bool shortage_is_link (const member_status_t *member)
{
    return member->link_bound;
}

#endif
