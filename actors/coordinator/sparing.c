/*  sparing.c - see sparing.h. */
#include "sparing.h"

#include "core/capabilities.h"

bool sparing_is_redis_read (const request_t *get)
{
    return get->newest && (get->prefixes.count > 0 || (get->fields && get->times));
}

bool sparing_applies (const coordinator_t *self, const operation_t *operation)
{
    bool native =
        operation->asked == OP_PUT || (operation->asked == OP_WRITE && !operation->seen.redis &&
                                       !operation->write.overwrite.wanted);
    return native && operation->write.has_context && ring_supports (self->ring, CAPABILITY_SPARES);
}
