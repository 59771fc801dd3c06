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

/*  The result's tag in hexadecimal; empty if it has none. */
decided_text_t decided_format (const cw_result_t *result);
/*  Returns a view of `room` with the tag, or {0} if the text is none. */
cw_bytes_t decided_parse (bytes_t text, decided_tag_t *room);

/*  If the result has a tag, adds it and the revision to `json`, or else prints them as a line. */
void decided_print (const cw_result_t *result, json_t *json, FILE *file);

/* ---- the option --if-unchanged ---- */

#define DECIDED_OPTION \
    "--if-unchanged", "TAG", "only if the key still has this tag of a decided get", .once = true
/*  Its tag, as from decided_parse. */
cw_bytes_t decided_option (const options_t *options, decided_tag_t *room);
/*  Its usage error, or NULL. */
const char *decided_check (const options_t *options);

#endif
