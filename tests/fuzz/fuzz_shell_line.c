/*  fuzz_shell_line.c - fuzzes the lines of `cartwheel shell`. Splitting drops only blanks, quotes and
 *  backslashes. Quoted text comes back unchanged, and so does JSON without quotes around it.
 */
#include <jansson.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "tools/cli/shell_line.h"

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

static void s_must (bool condition)
{
    if (!condition)
        abort ();
}

/*  The number of bytes that splitting must keep. */
static size_t s_count_kept (const char *text)
{
    size_t count = 0;
    for (; *text; text++)
        count += !strchr (" \t\r\n\"'\\", *text);
    return count;
}

static void s_check_any (const char *text, size_t size)
{
    shell_line_t line = {0};
    if (!shell_line_split (&line, text, size)) {
        size_t kept = 0;
        for (size_t i = 0; i < line.count; i++)
            kept += s_count_kept (line.items[i]);
        s_must (strlen (text) == size && kept == s_count_kept (text));
    }
    shell_line_clear (&line);
}

/*  Types the value after a command, between two `quote`, with a backslash before each `escaped`. */
static void s_check_value (const char *value, const char *quote, const char *escaped)
{
    size_t room = 2 * strlen (value) + 8;
    char *text = memory_new (room, 1);
    char *end = text + snprintf (text, room, "put %s", quote);
    for (const char *at = value; *at; at++) {
        if (strchr (escaped, *at))
            *end++ = '\\';
        *end++ = *at;
    }
    *end = *quote;
    shell_line_t line = {0};
    s_must (!shell_line_split (&line, text, strlen (text)));
    s_must (line.count == 2 && !strcmp (line.items[1], value));
    shell_line_clear (&line);
    free (text);
}

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    char *text = memory_text (data, size);
    s_check_any (text, size);
    if (!strchr (text, '\''))
        s_check_value (text, "'", "");
    s_check_value (text, "\"", strchr (text, '"') ? "\"\\" : "");
    json_t *json = json_loads (text, 0, NULL);
    if (json && strchr ("{[", *text) && strchr ("]}", text[strlen (text) - 1]))
        s_check_value (text, "", "");
    json_decref (json);
    free (text);
    return 0;
}
