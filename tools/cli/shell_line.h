/*  shell_line.h - splits a line of `cartwheel shell` into words.
 *
 *  Blanks separate words, and quotes hold text together. A backslash is literal, because keys
 *  contain \xNN. JSON must not lose its quotes, so it has three rules of its own:
 *  - A JSON object or array is one word, as typed.
 *  - If text in double quotes contains \", then \" is a quote and \\ is a backslash, as in sh.
 *  - Quotes that may be meant as text are refused: {'a':1}, "{"a":1}", 'it''s' and \"a\".
 */
#ifndef CARTWHEEL_SHELL_LINE_H
#define CARTWHEEL_SHELL_LINE_H

#include <stddef.h>

/*  An argument vector that ends with NULL. It owns its words. Initialise it with {0}. */
typedef struct {
    char **items;
    size_t count;
    size_t syntax; /* the first word that may be meant as a comment or an operator of sh; 0: none */
} shell_line_t;

/*  Appends a word, and takes ownership of it. */
void shell_line_add (shell_line_t *self, char *word);
void shell_line_clear (shell_line_t *self);

/*  Appends the words of `text`, which has `size` bytes and then a NUL. The first word is a command,
 *  and is put in lower case. Returns NULL, or a constant sentence that says why the line is
 *  refused. */
const char *shell_line_split (shell_line_t *self, const char *text, size_t size);

#endif
