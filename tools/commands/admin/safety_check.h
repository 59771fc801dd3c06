/*  safety_check.h - the safety check before a member leaves or is removed.
 *
 *  It reports whether data would be lost or requests refused, and asks for confirmation. Every
 *  reachable member is asked for a `plan`, and the worst forecast counts. One node may not know yet
 *  of a removal that another has recorded. Only the connected node judges which machines are down.
 */
#ifndef CARTWHEEL_SAFETY_CHECK_H
#define CARTWHEEL_SAFETY_CHECK_H

#include "tools/cli/command.h"

/*  Checks `remove NAME`, or with NULL a leave of the connected node. Send the order only after
 *  COMMAND_DONE; otherwise the reason has been printed.
 *
 *  If data would be lost, a user at a terminal must confirm, and a script must pass --lose-data. If
 *  reads or writes would be refused, a user must confirm, and a script gets a warning. The same
 *  holds if the member's region is silent. `loses` says whether --lose-data was given, and receives
 *  whether data loss was accepted. */
command_exit_t safety_check_confirm (const options_t *options, cw_client_t *client,
                                     const char *name, bool *loses);

typedef enum { HARM_NONE, HARM_ENDS, HARM_LOSES } harm_t; /* reads or writes stop; data is lost */

/*  The result of the check, for a caller that asks the user itself. */
typedef struct {
    harm_t harm;
    bool blind; /* the member's region is silent, so the forecast cannot count what is lost */
    cw_reply_t forecast; /* the worst reply to `plan`; may be empty */
    char *danger;        /* the harm as a sentence, or NULL */
    char *advice;        /* how to avoid the harm, or NULL */
    char *refusal;       /* why the order must not be sent, or NULL */
} risk_t;

/*  Runs the check without printing. `name` is as for safety_check_confirm. After a failure,
 *  cw_error has the cause. Always call safety_check_clear afterwards. */
cw_status_t safety_check_assess (const options_t *options, cw_client_t *client, const char *name,
                                 risk_t *risk);
void safety_check_clear (risk_t *risk);

/*  Sends `remove`. Unless `loses` is set, the nodes refuse a removal that loses data, even together
 *  with a concurrent one. */
cw_status_t safety_check_remove (cw_client_t *client, const char *name, bool loses,
                                 cw_reply_t *reply);

#endif
