/*  sparing.c - see sparing.h. */
#include "sparing.h"

bool sparing_applies (const operation_t *operation)
{
    bool native =
        operation->asked == OP_PUT || (operation->asked == OP_WRITE && !operation->seen.overrules &&
                                       !operation->write.overwrite.wanted);
    return native && operation->write.has_context;
}
