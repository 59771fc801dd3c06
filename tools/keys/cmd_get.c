/*  cmd_get.c - `cartwheel get KEY ...`. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "tools/common/print.h"

static json_t *s_json_bytes (cw_bytes_t run, bool ascii)
{
    if (!ascii)
        return print_json_bytes (bytes_view (run.data, run.size));
    char *text = print_ascii (bytes_view (run.data, run.size), true);
    json_t *json = json_string (text);
    free (text);
    return json;
}

static json_t *s_json_values (const cw_bytes_t *values, size_t count, bool ascii)
{
    json_t *list = json_array ();
    for (size_t i = 0; i < count; i++)
        json_array_append_new (list, s_json_bytes (values[i], ascii));
    return list;
}

static json_t *s_json_fields (const cw_fields_t *fields, bool ascii)
{
    json_t *list = json_array ();
    for (size_t i = 0; i < fields->count; i++) {
        const cw_field_t *field = &fields->items[i];
        json_t *json = json_pack ("{s:o, s:o}", "name", s_json_bytes (field->name, ascii), "values",
                                  s_json_values (field->values, field->count, ascii));
        if (field->counted)
            json_object_set_new (json, "count", json_integer (field->sum));
        json_array_append_new (list, json);
    }
    return list;
}

/*  Prints a line for each value: the field's name as key.h prints it, a tab, and the value. A
 *  field without a value shows its count. */
static void s_print_fields (const cw_fields_t *fields)
{
    for (size_t i = 0; i < fields->count; i++) {
        const cw_field_t *field = &fields->items[i];
        char *name = key_print (bytes_view (field->name.data, field->name.size));
        for (size_t k = 0; k < field->count; k++) {
            printf ("%s\t", name);
            fwrite (field->values[k].data, 1, field->values[k].size, stdout);
            putchar ('\n');
        }
        if (field->count == 0 && field->counted)
            printf ("%s\t%" PRId64 "\n", name, field->sum);
        free (name);
    }
}

static json_t *s_json (const cw_result_t *result, bool ascii)
{
    json_t *answer =
        json_pack ("{s:o}", "values", s_json_values (result->values, result->count, ascii));
    int64_t count;
    if (cw_count (result, &count))
        json_object_set_new (answer, "count", json_integer (count));
    return answer;
}

static command_exit_t s_print (const options_t *options, const char *key, const cw_result_t *result)
{
    if (options_given (options, "--raw") && result->count > 1) {
        command_say ("%s has %zu siblings (values written concurrently), and --raw can print only "
                     "one. Read them with --json, merge them, and put the result",
                     key, result->count);
        return COMMAND_REFUSED;
    }
    if (result->count > 1)
        command_say (
            "%s has %zu siblings (values written concurrently). Merge them and put the result", key,
            result->count);
    for (size_t i = 0; i < result->count; i++) {
        fwrite (result->values[i].data, 1, result->values[i].size, stdout);
        if (!options_given (options, "--raw"))
            putchar ('\n');
    }
    int64_t count;
    bool counted = cw_count (result, &count);
    if (counted && result->count == 0)
        printf ("%" PRId64 "%s", count, options_given (options, "--raw") ? "" : "\n");
    else if (counted)
        command_say ("%s also has a count: %" PRId64, key, count);
    return COMMAND_DONE;
}

/*  With --json, `json` receives the result. */
static command_exit_t s_get (const options_t *options, cw_client_t *client, const char *name,
                             json_t **json)
{
    bytes_t key = key_find (client, name);
    key_field_t field;
    cw_options_t with = {.r = options->r, .strict = options->strict};
    cw_result_t result = {0};
    cw_fields_t fields = {0};
    const cw_get_options_t more = {.size = sizeof more,
                                   .field = key_field (options, client, key, &field),
                                   .fields = options_given (options, "--fields") ? &fields : NULL};
    cw_status_t status = cw_get_with (client, key.data, key.size, &with, &more, &result);
    bytes_clear (&key);
    command_exit_t exit = COMMAND_ABSENT;
    if (status == CW_OK && (options->json || options_given (options, "--fields")))
        exit = COMMAND_DONE;
    else if (status == CW_OK)
        exit = s_print (options, name, &result);
    else if (status != CW_NOT_FOUND)
        exit = command_fail (client, status);
    else
        command_say ("not_found: the key \"%s\" has no %s", name,
                     options_given (options, "--field") ? "such field" : "value");
    if (options->json && (status == CW_OK || status == CW_NOT_FOUND))
        *json = s_json (&result, options_given (options, "--ascii"));
    if (*json && options_given (options, "--fields"))
        json_object_set_new (*json, "fields",
                             s_json_fields (&fields, options_given (options, "--ascii")));
    else if (options_given (options, "--fields"))
        s_print_fields (&fields);
    cw_fields_clear (&fields);
    cw_result_clear (&result);
    return exit;
}

static const char *s_check (const options_t *options)
{
    bool raw = options_given (options, "--raw"), fields = options_given (options, "--fields");
    if (raw && (options->json || fields))
        return "--raw cannot be used with --json or --fields";
    if (fields && options_given (options, "--field") && !options->json)
        return "--field and --fields can be used together only with --json";
    return NULL;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    if (options_given (options, "--raw") && options->count > 1) {
        command_say ("--raw requires exactly one KEY");
        return COMMAND_USAGE;
    }
    if (options_given (options, "--ascii") && !options->json)
        command_say ("--ascii has no effect without --json");
    command_exit_t worst = COMMAND_DONE;
    json_t *list = json_array ();
    for (size_t i = 0; i < options->count && worst <= COMMAND_ABSENT; i++) {
        json_t *json = NULL;
        command_exit_t exit = s_get (options, client, options->arguments[i], &json);
        worst = exit > worst ? exit : worst;
        if (json && options->count > 1)
            json_object_set_new (json, "key",
                                 print_json_bytes (bytes_text (options->arguments[i])));
        if (json)
            json_array_append_new (list, json);
    }
    if (options->json && options->count == 1 && json_array_size (list) == 1)
        print_json_line (json_incref (json_array_get (list, 0)), stdout, 2);
    else if (options->json && options->count > 1 && worst <= COMMAND_ABSENT)
        print_json_line (json_incref (list), stdout, 2);
    json_decref (list);
    return worst;
}

static const option_t s_options[] = {
    {"--field", "NAME", "print the value of this field", .filled = true, .once = true},
    {"--fields", .help = "print all fields, each as its name, a tab and its value"},
    {"--raw", .help = "print the value without a newline"},
    {"--ascii", .help = "with --json, escape non-ASCII bytes as \\xNN, as 0.3.0 did"},
    {0},
};

const command_t command_get = {
    .name = "get",
    .synopsis = "KEY ...",
    .summary = "Print the value of a key",
    .help = "Each value is followed by a newline. After concurrent writes a key has several "
            "values, called siblings, and all are printed. If the key is a counter, its count is "
            "printed. The exit status is 1 if a key has no value.\n\n"
            "With --json, a value that is not text is printed as {\"base64\": ...}.",
    .example = "  cartwheel get cart\n"
               "  cartwheel get cart --fields\n"
               "  cartwheel get --raw photo > photo.jpg\n",
    .options = s_options,
    .least = 1,
    .most = 1000,
    .json = true,
    .check = s_check,
    .run = s_run,
};
