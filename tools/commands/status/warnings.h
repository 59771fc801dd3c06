/*  warnings.h - the lines of `status` that begin with "warning:", as JSON arrays of sentences. */
#ifndef CARTWHEEL_WARNINGS_H
#define CARTWHEEL_WARNINGS_H

#include <jansson.h>
#include <stdio.h>

/*  Appends to `warnings` what one node's reply to `status` calls for. */
typedef void warnings_check_t (json_t *warnings, const json_t *reply);

/*  Returns a new array, for which it checks each node once. `view` is a reply to `status`, and
 *  `replies` maps names to further ones. Either may be NULL. */
json_t *warnings_collect (const json_t *view, const json_t *replies, warnings_check_t *check);
/*  Puts the warnings into the document under that name, unless there are none. Takes them. */
void warnings_attach (json_t *document, const char *name, json_t **warnings_p);
/*  Prints a line for each warning that the document has under that name. */
void warnings_print (FILE *out, const json_t *document, const char *name);

#endif
