/*  decided.h - the tag and revision of a decided get or a conditional write, as text. */
#ifndef CARTWHEEL_DECIDED_H
#define CARTWHEEL_DECIDED_H

#include <jansson.h>
#include <stdio.h>

#include "client/cartwheel.h"
#include "messages/bytes.h"
#include "messages/limits.h"
#include "options.h"

typedef struct {
    uint8_t data[LIMIT_TAG_BYTES];
} decided_tag_t;

typedef struct {
    char text[2 * LIMIT_TAG_BYTES + 1];
} decided_text_t;

/*  Returns the result's tag in hexadecimal, or an empty text if it has none. */
decided_text_t decided_format (const cw_result_t *result);
/*  Decodes a hexadecimal tag into `room`. Returns a view of it, or {0} if the text is not a tag. */
cw_bytes_t decided_parse (bytes_t text, decided_tag_t *room);

/*  Adds the result's tag and revision, if any, to `json`, or prints them if `json` is NULL. */
void decided_print (const cw_result_t *result, json_t *json, FILE *file);

/* ---- the option --if-unchanged ---- */

#define DECIDED_OPTION                                                                   \
    "--if-unchanged", "TAG", "only if the key still has this tag of a linearizable get", \
        .once = true
/*  Returns the option's tag as a view of `room`, or {0} if the option is absent or invalid. */
cw_bytes_t decided_option (const options_t *options, decided_tag_t *room);
/*  Returns a usage error if the option's value is not a tag, or else NULL. */
const char *decided_check (const options_t *options);

#endif
