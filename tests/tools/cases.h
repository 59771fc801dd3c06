/*  cases.h - what the tables of cases in the tests of tools/ share.
 *
 *  A test turns the outcome of each row into a line of text, and compares it with the row's. So a
 *  failure names its row, and a table needs only one of Criterion's macros, which compile slowly.
 */
#ifndef CARTWHEEL_CASES_H
#define CARTWHEEL_CASES_H

#include <criterion/criterion.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "messages/bytes.h"

constexpr uint64_t CASES_OUTCOME_BYTES = 16'384;
#define COUNT_OF(table) (sizeof (table) / sizeof *(table))
#define EACH_ROW(row, table) \
    for (typeof (&(table)[0]) row = (table); row < (table) + COUNT_OF (table); row++)
/*  The arguments of "%.*s" for bytes. */
#define SHOWN(run) (int) (run).size, (run).size > 0 ? (const char *) (run).data : ""

typedef struct {
    const char *given, *wanted;
} case_t;

/*  Returns the text that cases_note has collected. */
static inline char *cases_outcome (void)
{
    static char text[CASES_OUTCOME_BYTES];
    return text;
}

/*  Appends to the outcome of the present case. */
__attribute__ ((format (printf, 1, 2))) static inline void cases_note (const char *format, ...)
{
    char *text = cases_outcome ();
    size_t size = strlen (text);
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text + size, CASES_OUTCOME_BYTES - size, format, arguments);
    va_end (arguments);
}

/*  Notes a string from the heap, or "NULL", and frees it. */
static inline void cases_take (char *text)
{
    cases_note ("%s", text ? text : "NULL");
    free (text);
}

/*  Notes a value as compact JSON, with an apostrophe for each double quote, and releases it. */
static inline void cases_take_json (json_t *value)
{
    char *text = json_dumps (value, JSON_COMPACT | JSON_ENCODE_ANY);
    for (char *at = text; at && (at = strchr (at, '"'));)
        *at = '\'';
    cases_take (text);
    json_decref (value);
}

/*  In `wanted`, each "..." stands for any text. */
static inline bool cases_match (const char *wanted, const char *text)
{
    for (; strncmp (wanted, "...", 3) != 0; wanted++, text++)
        if (*wanted != *text || !*text)
            return *wanted == *text;
    while (!cases_match (wanted + 3, text))
        if (!*text++)
            return false;
    return true;
}

/*  Compares the outcome without its last blanks, and empties it for the next case. */
static inline void cases_expect (const char *given, const char *wanted)
{
    char *text = cases_outcome ();
    for (size_t size = strlen (text); size > 0 && text[size - 1] == ' ';)
        text[--size] = '\0';
    cr_expect (cases_match (wanted, text), "`%s` gives `%s`, not `%s`", given, text, wanted);
    text[0] = '\0';
}

/*  Runs a function that notes the outcome of `given`, on each row of a table of case_t. */
#define CASES_RUN(table, run)                   \
    EACH_ROW (row, table) {                     \
        run (row->given);                       \
        cases_expect (row->given, row->wanted); \
    }

/*  Returns the text with a double quote for each apostrophe. It is valid until the next call. */
static inline const char *cases_json (const char *text)
{
    static char json[1024];
    snprintf (json, sizeof json, "%s", text);
    for (char *at = json; (at = strchr (at, '\''));)
        *at = '"';
    return json;
}

/*  Parses such a text. The caller releases the value. */
static inline json_t *cases_load (const char *text)
{
    json_t *value = json_loads (cases_json (text), JSON_DECODE_ANY, NULL);
    if (!value)
        abort ();
    return value;
}

/* ---- files, and what a module prints ---- */

/*  Returns a temporary file with this text, positioned at its beginning. */
static inline FILE *cases_file (bytes_t text)
{
    FILE *file = tmpfile ();
    if (!file || fwrite (text.data, 1, text.size, file) != text.size || fseek (file, 0, SEEK_SET))
        abort ();
    return file;
}

/*  Notes the whole text of a file, and closes it. */
static inline void cases_take_file (FILE *file)
{
    char line[1024];
    for (fseek (file, 0, SEEK_SET); fgets (line, sizeof line, file);)
        cases_note ("%s", line);
    fclose (file);
}

/*  Returns a new, empty folder. Pass the result to cases_remove. */
static inline char *cases_folder (void)
{
    const char *parent = getenv ("TMPDIR");
    char *path;
    if (asprintf (&path, "%s/cartwheel-cases.XXXXXX", parent ? parent : "/tmp") < 0 ||
        !mkdtemp (path))
        abort ();
    return path;
}

/*  Writes a file into such a folder. Pass the result to cases_remove. */
static inline char *cases_write (const char *folder, const char *name, const char *text)
{
    char *path;
    FILE *file = asprintf (&path, "%s/%s", folder, name) < 0 ? NULL : fopen (path, "we");
    if (!file || fputs (text, file) < 0 || fclose (file))
        abort ();
    return path;
}

/*  Removes a file or an empty folder, and frees the path. */
static inline void cases_remove (char *path)
{
    remove (path);
    free (path);
}

typedef struct {
    FILE *stream, *file;
    int saved;
} capture_t;

/*  Diverts stdout or stderr. */
static inline capture_t capture_begin (FILE *stream)
{
    capture_t self = {.stream = stream, .file = tmpfile (), .saved = dup (fileno (stream))};
    fflush (stream);
    if (!self.file || self.saved < 0 || dup2 (fileno (self.file), fileno (stream)) < 0)
        abort ();
    return self;
}

/*  Ends the diversion. With `notes`, the text is appended to the outcome. */
static inline void capture_end (capture_t *self, bool notes)
{
    fflush (self->stream);
    dup2 (self->saved, fileno (self->stream));
    close (self->saved);
    if (notes)
        cases_take_file (self->file);
    else
        fclose (self->file);
}

#endif
