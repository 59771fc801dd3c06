/*  call_report.h - what the hook of cw_set_hook is told about one public call.
 *
 *  Each public function that does the work itself begins and ends a report. The library calls none
 *  of those for its own ends, so each report is of a call of the program. Without a hook there is
 *  no report, and all functions here take NULL for one.
 */
#ifndef CARTWHEEL_CLIENT_CALL_REPORT_H
#define CARTWHEEL_CLIENT_CALL_REPORT_H

#include "cartwheel.h"

typedef struct call_report call_report_t;

/*  Returns the report of a started call. `op` is borrowed, and the key is copied. */
call_report_t *call_report_new (cw_client_t *client, const char *op, const void *key,
                                size_t key_size);
/*  Works like call_report_new, for a blocking call. The report becomes the thread's current one. */
call_report_t *call_report_begin (cw_client_t *client, const char *op, const void *key,
                                  size_t key_size);
/*  Returns the report of this thread's innermost call, if that is a call of this client. */
call_report_t *call_report_current (const cw_client_t *client);
/*  Adds the tries of a job, of which the last went to `node`. Any thread may do that. */
void call_report_add_tries (call_report_t *self, unsigned tries, const char *node);
/*  Calls the hook, frees the report, and returns the status. */
cw_status_t call_report_end (call_report_t *self, cw_status_t status);
/*  Frees the report of a started call that will never end. */
void call_report_drop (call_report_t *self);

#endif
