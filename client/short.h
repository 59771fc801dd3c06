/*  short.h - the blocking read before a write, for the library's calls and the commands. */
#ifndef CARTWHEEL_SHORT_H
#define CARTWHEEL_SHORT_H

#include "prior_read.h"

/*  Reads what `call` with `more` would change, as often as prior_read.h says. Of `read`, only
 *  `over_damage` and `best_effort` count. Returns whether to write, with the context in `seen`.
 *  `status` receives that of the last read, or of the refusal. */
bool short_read (cw_client_t *self, const cw_call_t *call, const cw_call_options_t *more,
                 prior_read_t read, cw_result_t *seen, cw_status_t *status);

#endif
