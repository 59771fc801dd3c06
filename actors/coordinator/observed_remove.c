/*  observed_remove.c - see observed_remove.h. */
#include "observed_remove.h"

bool observed_remove_applies (const operation_t *operation)
{
    bool native = operation->client_op == OP_PUT ||
                  (operation->client_op == OP_WRITE && !operation->seen.overrules &&
                   !operation->write.overwrite.wanted);
    return native && operation->write.has_context;
}
