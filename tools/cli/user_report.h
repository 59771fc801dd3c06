/*  user_report.h - what commands and the dashboard say about users. */
#ifndef CARTWHEEL_USER_REPORT_H
#define CARTWHEEL_USER_REPORT_H

#include <jansson.h>

#include "messages/codec.h"

/*  Returns a new object. The Redis database is split from the prefixes, as in `user add`. It has
 *  the tokens' last uses if the node has told them. */
json_t *user_report_describe (const user_status_t *user);

/*  Returns true if all members have confirmed a removal of tokens. Otherwise it names the others on
 *  standard error, and says what to do. The command must then fail. */
bool user_report_confirms_removal (const user_reply_t *reply);

#endif
