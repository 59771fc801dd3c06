/*  user_report.h - a user as JSON, for `cartwheel user list` and the dashboard. */
#ifndef CARTWHEEL_USER_REPORT_H
#define CARTWHEEL_USER_REPORT_H

#include <jansson.h>

#include "messages/codec.h"

/*  Returns a new object. The Redis database is split from the prefixes, as in `user add`. It has
 *  the tokens' last uses if the node has told them. */
json_t *user_report_describe (const user_status_t *user);

#endif
