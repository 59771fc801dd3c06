/*  decided.c - see decided.h. */
#include "decided.h"

#include <inttypes.h>
#include <sodium.h>

decided_text_t decided_format (const cw_result_t *result)
{
    decided_text_t hex;
    cw_bytes_t tag = cw_tag (result);
    sodium_bin2hex (hex.text, sizeof hex.text, tag.data, tag.size);
    return hex;
}

cw_bytes_t decided_parse (bytes_t text, decided_tag_t *room)
{
    if (text.size != 2 * sizeof room->data ||
        sodium_hex2bin (room->data, sizeof room->data, (const char *) text.data, text.size, NULL,
                        NULL, NULL) != 0)
        return (cw_bytes_t){0};
    return (cw_bytes_t){room->data, sizeof room->data};
}

void decided_print (const cw_result_t *result, json_t *json, FILE *file)
{
    decided_text_t tag = decided_format (result);
    if (tag.text[0] && json) {
        json_object_set_new (json, "tag", json_string (tag.text));
        json_object_set_new (json, "revision", json_integer ((json_int_t) cw_revision (result)));
    } else if (tag.text[0])
        fprintf (file, "tag %s revision %" PRIu64 "\n", tag.text, cw_revision (result));
}

cw_bytes_t decided_option (const options_t *options, decided_tag_t *room)
{
    const char *text = options_text (options, "--if-unchanged");
    return decided_parse (bytes_text (text ? text : ""), room);
}

const char *decided_check (const options_t *options)
{
    decided_tag_t room;
    return options_given (options, "--if-unchanged") && !decided_option (options, &room).data
               ? "--if-unchanged must be a tag of 32 digits, as `get --decided` prints it"
               : NULL;
}
