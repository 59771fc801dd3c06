/*  utf8.h - validates UTF-8, and finds the characters that are safe on a terminal.
 *
 *  utf8proc would be a further dependency of each client, and save about 40 lines.
 */
#ifndef CARTWHEEL_UTF8_H
#define CARTWHEEL_UTF8_H

#include "bytes.h"

#define UTF8_BOM "\xef\xbb\xbf" /* the byte order mark */

/*  Decodes one character into `number`. Returns its size in bytes, or 0 for invalid UTF-8. */
size_t utf8_character (const uint8_t *data, size_t size, uint32_t *number);
void utf8_append (buffer_t *to, uint32_t code);
/*  Returns the first offset, from `offset` on, that has no printable ASCII; or the size. */
size_t utf8_skip_ascii (bytes_t run, size_t offset);
/*  Whether all bytes are valid UTF-8. Control characters are valid. */
bool utf8_is_text (bytes_t run);
/*  Returns the size of the first character if it is printable, else 0. Characters that move the
 *  cursor, are invisible or change the text's direction are not printable. */
size_t utf8_shown (const uint8_t *data, size_t size);
/*  How many characters a text has. */
size_t utf8_length (const char *text);
/*  Returns the text after its first `count` characters, or its end if it has fewer. */
const char *utf8_skip (const char *text, size_t count);

#endif
