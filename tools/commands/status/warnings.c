/*  warnings.c - see warnings.h. */
#include "warnings.h"

json_t *warnings_collect (const json_t *view, const json_t *replies, warnings_check_t *check)
{
    json_t *warnings = json_array (), *all = (json_t *) replies;
    check (warnings, view);
    for (void *at = json_object_iter (all); at; at = json_object_iter_next (all, at)) {
        const json_t *reply = json_object_iter_value (at);
        if (!json_equal (json_object_get (reply, "node"), json_object_get (view, "node")))
            check (warnings, reply);
    }
    return warnings;
}

void warnings_attach (json_t *document, const char *name, json_t **warnings_p)
{
    if (json_array_size (*warnings_p) > 0)
        json_object_set (document, name, *warnings_p);
    json_decref (*warnings_p);
    *warnings_p = NULL;
}

void warnings_print (FILE *out, const json_t *document, const char *name)
{
    const json_t *warnings = json_object_get (document, name);
    for (size_t i = 0; i < json_array_size (warnings); i++)
        fprintf (out, "warning: %s\n", json_string_value (json_array_get (warnings, i)));
}
