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

/*  Prints a line for each value: the field's name, a tab, and the value. A field without a value
 *  shows its count. */
static void s_print_fields (const cw_fields_t *fields)
{
    for (size_t i = 0; i < fields->count; i++) {
        const cw_field_t *field = &fields->items[i];
        for (size_t k = 0; k < field->count; k++) {
            fwrite (field->name.data, 1, field->name.size, stdout);
            putchar ('\t');
            fwrite (field->values[k].data, 1, field->values[k].size, stdout);
            putchar ('\n');
        }
        if (field->count == 0 && field->counted) {
            fwrite (field->name.data, 1, field->name.size, stdout);
            printf ("\t%" PRId64 "\n", field->sum);
        }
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
    if (options->raw && result->count > 1) {
        command_say ("%s has %zu siblings, written concurrently, and nothing would tell where one "
                     "ends: take them with --json, merge them, and put the result",
                     key, result->count);
        return COMMAND_REFUSED;
    }
    if (result->count > 1)
        command_say ("%s has %zu siblings, written concurrently; they follow one after the other. "
                     "Merge them "
                     "and put the result",
                     key, result->count);
    for (size_t i = 0; i < result->count; i++) {
        fwrite (result->values[i].data, 1, result->values[i].size, stdout);
        if (!options->raw)
            putchar ('\n');
    }
    int64_t count;
    bool counted = cw_count (result, &count);
    if (counted && result->count == 0)
        printf ("%" PRId64 "%s", count, options->raw ? "" : "\n");
    else if (counted)
        command_say ("%s has a count beside its value: %" PRId64, key, count);
    return COMMAND_DONE;
}

/*  With --json, `json` receives the result. */
static command_exit_t s_get (const options_t *options, cw_client_t *client, const char *name,
                             json_t **json)
{
    bytes_t key = key_find (client, name);
    cw_options_t with = {.r = options->r, .strict = options->strict};
    cw_result_t result = {0};
    cw_fields_t fields = {0};
    const cw_get_options_t more = {.size = sizeof more,
                                   .field = options_field (options),
                                   .fields = options->fields ? &fields : NULL};
    cw_status_t status = cw_get_with (client, key.data, key.size, &with, &more, &result);
    bytes_clear (&key);
    command_exit_t exit = COMMAND_ABSENT;
    if (status == CW_OK && (options->json || options->fields))
        exit = COMMAND_DONE;
    else if (status == CW_OK)
        exit = s_print (options, name, &result);
    else if (status != CW_NOT_FOUND)
        exit = command_fail (client, status);
    else
        command_say ("not_found: %s has no %s", name, options->field ? "such field" : "value");
    if (options->json && (status == CW_OK || status == CW_NOT_FOUND))
        *json = s_json (&result, options->ascii);
    if (*json && options->fields)
        json_object_set_new (*json, "fields", s_json_fields (&fields, options->ascii));
    else if (options->fields)
        s_print_fields (&fields);
    cw_fields_clear (&fields);
    cw_result_clear (&result);
    return exit;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    if (options->raw && options->count > 1) {
        command_say ("--raw is for one key: nothing would tell where a value ends");
        return COMMAND_USAGE;
    }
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

const command_t command_get = {
    .name = "get",
    .synopsis = "KEY ...",
    .summary = "Prints the value of a key, or of several",
    .help =
        "Prints the value's bytes and one newline; with --raw the bytes and nothing else. A key "
        "that was written\n"
        "concurrently has siblings: they are printed in turn, with a note on standard error, or "
        "with --json as a list.\n"
        "There a value that is no text is an object, {\"base64\": ...}; with --ascii it is a "
        "string with \\xNN for each\n"
        "byte outside printable ASCII, as before version 0.4. Exit status 1 if there is no "
        "value.\n"
        "Of a key that has a count (`add`) the count is printed. Values of several keys come in "
        "their order; with --json\n"
        "as a list, each with its `key`.\n"
        "With --field it is the value of that field, with --fields a line for each field: its "
        "name, a tab, its value.\n"
        "\n"
        "Example:\n"
        "  cartwheel get cart\n"
        "  cartwheel get cart --fields\n"
        "  cartwheel get --raw photo > photo.jpg\n",
    .least = 1,
    .most = 1000,
    .json = true,
    .run = s_run,
};
