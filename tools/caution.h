/*  caution.h - before a member goes: what that would lose or end is told, and asked, while nothing has changed yet.
 *
 *  The forecast is that of the op `plan`, of each member that the node reaches, and the worst one counts: a node may not have
 *  heard yet of another removal that a second one has recorded.
 */
#ifndef CARTWHEEL_CAUTION_H
#define CARTWHEEL_CAUTION_H

#include "command.h"

/*  Before `remove NAME`, or, with NULL, before the node that is reached leaves. COMMAND_DONE: send the order. Else a sentence
 *  was said, and nothing is to be sent.
 *
 *  Where data would be lost a person at the terminal has to agree, and a script has to say --lose-data. Where reads or writes
 *  would be refused a person is asked, and a script is warned. `loses`: whether it was agreed that data may be lost. */
command_exit_t caution_take (const options_t *options, cw_client_t *client, const char *name,
                             bool *loses);

typedef enum { HARM_NONE, HARM_ENDS, HARM_LOSES } harm_t; /* ends reads or writes; loses data */

/*  The same findings for a caller that asks the user by itself. */
typedef struct {
    harm_t harm;
    cw_reply_t forecast; /* the worst reply to `plan`; empty where there is none */
    char *danger;        /* the harm as a sentence; NULL: there is none */
    char *advice;        /* how to avoid it; likewise */
    char *refusal;       /* why the order must not be sent; NULL: it may */
} risk_t;

/*  Prints nothing. `name` is as above. After a failure cw_error says why. caution_clear in all cases. */
cw_status_t caution_assess (const options_t *options, cw_client_t *client, const char *name,
                            risk_t *risk);
void caution_clear (risk_t *risk);

/*  Sends `remove`. Unless `loses`, the nodes refuse it where data would be lost, also when another
 *  member is removed at this moment. Nodes of 0.3.0 cannot check that. */
cw_status_t caution_remove (cw_client_t *client, const char *name, bool loses, cw_reply_t *reply);

#endif
