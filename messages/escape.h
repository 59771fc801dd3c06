/*  escape.h - keeps the text of users and of other machines from acting as anything but text.
 *
 *  A terminal obeys control characters, and a shell obeys punctuation. So whatever prints a name
 *  escapes it, and whatever prints a command quotes each word that it did not write itself.
 *
 *  Each function writes a string to `out`, which has `size` bytes, and returns `out`.
 */
#ifndef CARTWHEEL_ESCAPE_H
#define CARTWHEEL_ESCAPE_H

#include "bytes.h"

/*  The room for the result of any text of that many bytes. */
#define ESCAPE_TEXT_BYTES(bytes) (4 * (bytes) + 1)
#define ESCAPE_WORD_BYTES(bytes) (9 * (bytes) + 3)

/*  Writes printable characters (utf8_shown) unchanged, and other bytes as \xNN. A result that does
 *  not fit ends after its last whole character. */
char *escape_text (bytes_t text, char *out, size_t size);
/*  Works like escape_text, but keeps newlines. */
char *escape_lines (bytes_t text, char *out, size_t size);

/*  Writes a word that a shell passes on as exactly these bytes: in single quotes if needed, and
 *  with $'\xNN' for a byte that is not printable. `size` must be ESCAPE_WORD_BYTES or more, because
 *  a part of a word would make another command. */
char *escape_word (bytes_t text, char *out, size_t size);

#endif
