/*  cmd_get.c - `cartwheel get KEY ...`. */
#include <inttypes.h>
#include <stdio.h>

#include "messages/number.h"
#include "client/dispatch/prior_read.h"
#include "messages/minmax.h"
#include "tools/cli/command.h"
#include "tools/cli/decided.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define SUM_ADVICE "; --sum adds it to the value"

/*  The result of a read, and how to print it. */
typedef struct {
    cw_result_t result;
    cw_field_t own; /* the result's values and count, without a name */
    cw_fields_t fields;
    cw_times_t times;
    const char *field; /* of --field, or NULL */
    bool ascii, raw, timed, summed;
} got_t;

static json_t *s_json_bytes (cw_bytes_t run, bool ascii)
{
    if (!ascii)
        return print_json_bytes (bytes_view (run.data, run.size));
    AUTO_FREE char *text = print_ascii (bytes_view (run.data, run.size), true);
    return json_string (text);
}

static json_t *s_json_part (const got_t *got, json_t *json, const cw_field_t *part,
                            const cw_time_t *times)
{
    json_t *values = json_array (), *list = got->timed ? json_array () : NULL;
    for (size_t i = 0; i < part->count; i++) {
        json_array_append_new (values, s_json_bytes (part->values[i], got->ascii));
        if (list)
            json_array_append_new (
                list, json_pack ("{s:I, s:o*}", "written", (json_int_t) times[i].written, "ends",
                                 times[i].ends ? json_integer ((json_int_t) times[i].ends) : NULL));
    }
    json_object_set_new (json, "values", values);
    if (part->counted)
        json_object_set_new (json, "count", json_integer (part->sum));
    if (list)
        json_object_set_new (json, "times", list);
    return json;
}

static json_t *s_json (const got_t *got, bool all)
{
    json_t *json = s_json_part (got, json_object (), &got->own, got->times.values);
    json_t *fields = all ? json_array () : NULL;
    for (size_t i = 0; i < got->fields.count; i++) {
        const cw_field_t *field = &got->fields.items[i];
        json_t *named = json_pack ("{s:o}", "name", s_json_bytes (field->name, got->ascii));
        json_array_append_new (fields, s_json_part (got, named, field, got->times.fields[i]));
    }
    if (fields)
        json_object_set_new (json, "fields", fields);
    if (got->times.ends > 0) {
        json_object_set_new (json, "ends", json_integer ((json_int_t) got->times.ends));
        json_object_set_new (json, "ttl_ms", json_integer ((json_int_t) got->times.ttl_ms));
    }
    if (cw_has_fields (&got->result))
        json_object_set_new (json, "has_fields", json_true ());
    if (got->result.stale)
        json_object_set_new (json, "stale", json_true ());
    return json;
}

static void s_print_time (uint64_t wall_ms, const char *otherwise)
{
    AUTO_FREE char *text = print_time (wall_ms);
    printf ("%s\t", wall_ms > 0 ? text : otherwise);
}

/*  Prints a line for each value, or without one for the count. A field's name and the times come
 *  first, each with a tab. A count ends with its key. */
static void s_print_part (const got_t *got, const cw_field_t *part, const cw_time_t *times)
{
    AUTO_FREE char *name = key_print (bytes_view (part->name.data, part->name.size));
    bool valued = part->count > 0;
    for (size_t i = 0; i < (valued ? part->count : part->counted); i++) {
        if (*name)
            printf ("%s\t", name);
        if (got->timed) {
            bool written = valued && times[i].written > 0;
            s_print_time (written ? times[i].written : 0, "-");
            s_print_time (written ? times[i].ends : got->times.ends, "never");
        }
        if (valued)
            fwrite (part->values[i].data, 1, part->values[i].size, stdout);
        else
            printf ("%" PRId64, part->sum);
        if (!got->raw)
            putchar ('\n');
    }
}

/*  Mentions a count that the printed values do not show. */
static void s_note_count (const got_t *got, const cw_field_t *part, const char *key)
{
    if (!part->counted || part->count == 0)
        return;
    bool number = true;
    for (size_t i = 0; i < part->count; i++)
        number &= number_is_valid (bytes_view (part->values[i].data, part->values[i].size));
    if (number && got->summed)
        return;
    AUTO_FREE char *field = key_print (bytes_view (part->name.data, part->name.size));
    if (*field || got->field)
        command_say ("the field %s of %s also has a count: %" PRId64 "%s",
                     *field ? field : got->field, key, part->sum, number ? SUM_ADVICE : "");
    else
        command_say ("%s also has a count: %" PRId64 "%s", key, part->sum,
                     number ? SUM_ADVICE : "");
}

static command_exit_t s_print_own (const got_t *got, const char *key)
{
    const cw_field_t *own = &got->own;
    if (got->raw && own->count > 1) {
        command_say ("%s has %zu siblings (values written concurrently), and --raw can print only "
                     "one. Read them with --json, merge them, and put the result",
                     key, own->count);
        return COMMAND_REFUSED;
    }
    if (own->count > 1)
        command_say (
            "%s has %zu siblings (values written concurrently). Merge them and put the result", key,
            own->count);
    s_print_part (got, own, got->times.values);
    s_note_count (got, own, key);
    return COMMAND_DONE;
}

static cw_status_t s_read (const options_t *options, cw_client_t *client, const char *name,
                           got_t *got)
{
    AUTO (bytes_clear) bytes_t key = key_find (options, client, name);
    key_field_t field;
    cw_options_t with = {.r = options->r, .strict = options->strict};
    const cw_get_options_t more = {.size = sizeof more,
                                   .field = key_field (options, client, key, &field),
                                   .fields =
                                       options_given (options, "--fields") ? &got->fields : NULL,
                                   .times = got->timed,
                                   .newest = options_given (options, "--newest"),
                                   .decided = options_given (options, "--decided"),
                                   .sum = got->summed};
    cw_status_t status = cw_get_with (client, key.data, key.size, &with, &more, &got->result);
    got->own = (cw_field_t){.values = got->result.values, .count = got->result.count};
    got->own.counted = cw_count (&got->result, &got->own.sum);
    cw_times (&got->result, &got->times);
    return status;
}

/*  With --json, `json` receives the result. */
static command_exit_t s_get (const options_t *options, cw_client_t *client, const char *name,
                             json_t **json)
{
    got_t got = {.ascii = options_given (options, "--ascii"),
                 .raw = options_given (options, "--raw"),
                 .timed = options_given (options, "--times"),
                 .summed = options_given (options, "--sum"),
                 .field = options_text (options, "--field")};
    bool all = options_given (options, "--fields");
    cw_status_t status = s_read (options, client, name, &got);
    command_exit_t exit = COMMAND_ABSENT;
    if (got.result.stale) {
        command_say ("stale: " PRIOR_READ_NO_OWNER);
        exit = COMMAND_REFUSED;
    } else if (status == CW_OK)
        exit = options->json || all ? COMMAND_DONE : s_print_own (&got, name);
    else if (status != CW_NOT_FOUND)
        exit = command_fail (client, status);
    else if (cw_has_fields (&got.result))
        command_say ("not_found: the key \"%s\" has only fields; print them with --fields", name);
    else
        command_say ("not_found: the key \"%s\" has no %s", name,
                     options_given (options, "--field") ? "such field" : "value");
    if (options->json && (status == CW_OK || status == CW_NOT_FOUND))
        *json = s_json (&got, all);
    if (options_given (options, "--decided"))
        decided_print (&got.result, *json, stderr);
    for (size_t i = 0; i < got.fields.count && !options->json; i++) {
        s_print_part (&got, &got.fields.items[i], got.times.fields[i]);
        s_note_count (&got, &got.fields.items[i], name);
    }
    cw_times_clear (&got.times);
    cw_fields_clear (&got.fields);
    cw_result_clear (&got.result);
    return exit;
}

/*  `list` is a JSON array that takes the name, or NULL. */
static int s_print_member (void *list, const void *data, size_t size)
{
    if (list)
        return json_array_append_new (list, print_json_bytes (bytes_view (data, size)));
    AUTO_FREE char *name = key_print (bytes_view (data, size));
    puts (name);
    return 0;
}

static command_exit_t s_get_members (const options_t *options, cw_client_t *client,
                                     const char *name, json_t **json)
{
    AUTO (bytes_clear) bytes_t key = key_find (options, client, name);
    const cw_options_t with = {.r = options->r, .strict = options->strict};
    json_auto_t *list = options->json ? json_array () : NULL;
    cw_status_t status = cw_each_member (client, key.data, key.size, &with, s_print_member, list);
    if (list && (status == CW_OK || status == CW_NOT_FOUND))
        *json = json_pack ("{s:O}", "members", list);
    if (status != CW_NOT_FOUND)
        return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
    command_say ("not_found: the key \"%s\" has no members", name);
    return COMMAND_ABSENT;
}

static const char *s_check (const options_t *options)
{
    bool raw = options_given (options, "--raw"), fields = options_given (options, "--fields");
    if (raw && (options->json || fields))
        return "--raw cannot be used with --json or --fields";
    if (raw && options_given (options, "--times"))
        return "--raw cannot be used with --times";
    if (fields && options_given (options, "--field") && !options->json)
        return "--field and --fields can be used together only with --json";
    for (const option_t *row = command_get.options; row->name; row++)
        if (options_given (options, "--members") && options_given (options, row->name) &&
            strcmp (row->name, "--members") != 0)
            return "--members cannot be used with the other options of get";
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
    json_auto_t *list = json_array ();
    for (size_t i = 0; i < options->count && worst <= COMMAND_ABSENT; i++) {
        json_t *json = NULL;
        command_exit_t exit = options_given (options, "--members")
                                  ? s_get_members (options, client, options->arguments[i], &json)
                                  : s_get (options, client, options->arguments[i], &json);
        worst = MAX_OF (exit, worst);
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
    return worst;
}

static const option_t s_options[] = {
    {"--field", "NAME", "print the value of this field", .non_empty = true, .once = true},
    {"--fields", .help = "print all fields, each as its name, a tab and its value"},
    {"--members", .help = "print a set's members, one per line"},
    {"--sum", .help = "add each count to a value that is a number, as Redis clients see it"},
    {"--newest", .help = "of siblings, print only the last written"},
    {"--times", .help = "before each value, print when it was written and when it expires"},
    {"--decided", .help = "read linearizably, from a majority of the owners; print the tag and "
                          "revision on standard error"},
    {"--raw", .help = "print the value without a newline"},
    {"--ascii", .help = "with --json, escape non-ASCII bytes as \\xNN"},
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_get = {
    .name = "get",
    .synopsis = "KEY ...",
    .summary = "Print the value of a key",
    .help = "Each value ends with a newline. All siblings (values of concurrent writes) are "
            "printed. A counter prints its count. Exits with 1 if a key has no value.\n\n"
            "With --json, a value that is not text is printed as {\"base64\": ...}.",
    .example = "  cartwheel get cart\n"
               "  cartwheel get cart --fields\n"
               "  cartwheel get --raw photo > photo.jpg\n",
    .options = s_options,
    .min_arguments = 1,
    .max_arguments = 1000,
    .json = true,
    .check = s_check,
    .run = s_run,
};
