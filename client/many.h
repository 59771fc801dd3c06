/*  many.h - cw_many for the project's own programs, which report each call's failure. */
#ifndef CARTWHEEL_MANY_H
#define CARTWHEEL_MANY_H

#include "replace.h"

/*  Like cw_many_with. `reasons` is NULL, or has one element for each call. That of a failed call
 *  receives its message, which the caller frees. The others are unchanged. `replaces` is NULL, or
 *  has the `replace` of each job. */
size_t many_run (cw_client_t *self, cw_call_t *calls, const cw_call_options_t *with, size_t count,
                 char **reasons, replace_t **replaces);

#endif
