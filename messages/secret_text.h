/*  secret_text.h - recognises a secret or a token (credentials.h) inside other text.
 *
 *  People paste them where a file's name or an address belongs. An error that quoted such a value
 *  would copy it into logs. So each function that prints errors calls secret_text_hide.
 */
#ifndef CARTWHEEL_SECRET_TEXT_H
#define CARTWHEEL_SECRET_TEXT_H

#include "bytes.h"

#define SECRET_HEAD "cws1_"
#define TOKEN_HEAD "cwu1_"
#define SECRET_TEXT_HEAD_CHARS 5u
/*  The advice for a value that has one. */
#define SECRET_TEXT_ADVICE "a secret belongs in CARTWHEEL_SECRET, and a token in CARTWHEEL_TOKEN"

/*  Returns true if the text has a head with enough base64 behind it for a key. */
bool secret_text_is_in (bytes_t text);
/*  Replaces the base64 behind each head by "...", also if it was cut short. Returns `text`. */
char *secret_text_hide (char *text);

#endif
