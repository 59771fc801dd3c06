/*  shell_line.c - see shell_line.h. */
#include "shell_line.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "tools/common/json_text.h"

#define BLANKS " \t\r\n"
#define QUOTES "\"'"
#define UNCLEAR "a quote inside a word would be lost; put single quotes around the whole word"

void shell_line_add (shell_line_t *self, char *word)
{
    self->items = memory_resize (self->items, self->count + 2, sizeof *self->items);
    self->items[self->count++] = word;
    self->items[self->count] = NULL;
}

void shell_line_clear (shell_line_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        free (self->items[i]);
    free (self->items);
    *self = (shell_line_t){0};
}

/*  Whether a word ends at this character, which may be the NUL. */
static bool s_ends (char next)
{
    return strchr (BLANKS, next) != NULL;
}

/*  The size of the word at `text` if it is a JSON object or array; else 0. */
static size_t s_json_size (const char *text)
{
    if (*text != '{' && *text != '[')
        return 0;
    size_t size = json_text_measure (bytes_text (text));
    return s_ends (text[size]) ? size : 0;
}

static bool s_is_escape (const char *at)
{
    return at[0] == '\\' && (at[1] == '"' || at[1] == '\\');
}

/*  Appends the text between the quote at `open` and its partner to the word at `*end`. Returns what
 *  follows, or NULL if there is no partner. */
static const char *s_take_quoted (const char *open, char **end)
{
    const char *first = strchr (open + 1, *open), *close = first;
    if (first && *open == '"') {
        for (close = open + 1; *close && *close != '"';)
            close += s_is_escape (close) ? 2 : 1;
        if (!*close) /* "C:\" has no escape */
            close = s_ends (first[1]) ? first : NULL;
    }
    for (const char *at = open + 1; close && at < close; at++) {
        at += close != first && s_is_escape (at);
        *(*end)++ = *at;
    }
    return close ? close + 1 : NULL;
}

/*  Copies the word at `*text` to `word`, which is zeroed, and moves `*text` behind it. */
static const char *s_take_word (const char **text, char *word)
{
    const char *at = *text;
    char *end = word;
    char last = 0; /* the quote of the previous piece; 0: it had none */
    while (!s_ends (*at)) {
        char quote = strchr (QUOTES, *at) ? *at : 0;
        if (at > *text && (quote == last || at[-1] == '\\'))
            return UNCLEAR;
        if ((!quote || !last) && strpbrk (word, "{["))
            return UNCLEAR;
        if (quote)
            at = s_take_quoted (at, &end);
        else
            while (!strchr (BLANKS QUOTES, *at))
                *end++ = *at++;
        if (!at)
            return "a quote is not closed";
        last = quote;
    }
    *text = at;
    return NULL;
}

/*  Whether sh would end a command's arguments at this word, which was typed without quotes. `#tag`
 *  is data after the command, after an option and among its like. */
static bool s_is_syntax (const shell_line_t *self, const char *word, bool second, const char *rest)
{
    if (!*rest)
        return false;
    if (!word[strspn (word, "#;&|<>")] || !strcmp (word, "//"))
        return true;
    const char *before = self->items[self->count - 1];
    bool tag = second || *before == '#' || !strncmp (before, "--", 2);
    return strncmp (rest, "--", 2) != 0 &&
           (word[strlen (word) - 1] == ';' || (*word == '#' && !tag));
}

const char *shell_line_split (shell_line_t *self, const char *text, size_t size)
{
    const char *why = strlen (text) < size ? "the line contains a NUL byte" : NULL;
    for (size_t i = 0; !why && *(text += strspn (text, BLANKS)); i++) {
        const char *start = text;
        char *word = memory_new (strlen (text) + 1, 1);
        size_t json = s_json_size (text);
        memcpy (word, text, json);
        text += json;
        why = s_take_word (&text, word);
        for (char *at = word; i == 0 && isalpha ((unsigned char) *at); at++)
            *at = (char) tolower ((unsigned char) *at);
        bool bare = !why && i > 0 && strlen (word) == (size_t) (text - start);
        if (bare && !self->syntax && s_is_syntax (self, word, i == 1, text + strspn (text, BLANKS)))
            self->syntax = self->count;
        shell_line_add (self, memory_string (word));
        free (word);
    }
    return why;
}
