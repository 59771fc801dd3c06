/*  top_json.h - the result of cw_top as JSON, for the command and the HTTP gateway. */
#ifndef CARTWHEEL_TOP_JSON_H
#define CARTWHEEL_TOP_JSON_H

#include <jansson.h>

#include "client/cartwheel.h"

/*  Returns {"top": [{"name": ..., "score": ...}]}, which the caller owns. Names are as in
 *  print_json_bytes. JSON has no infinite number, so such a score is "inf" or "-inf". */
json_t *top_json_new (const cw_top_t *top);

#endif
