/*  resp_parser.h - cuts a client's bytes into commands: arrays of strings, or inline lines; pure.
 *
 *  Memory grows with the bytes that have arrived, never with an announced size. A size beyond the
 *  limits is refused when it is announced. So is the beginning of an HTTP request or of a TLS
 *  handshake: a web page could hide commands in those.
 */
#ifndef CARTWHEEL_RESP_PARSER_H
#define CARTWHEEL_RESP_PARSER_H

#include "messages/bytes.h"

/*  A command's name and arguments. `items` is one block, which also holds their bytes. */
typedef struct {
    bytes_t *items;
    size_t count;
    size_t bytes; /* of the block */
} words_t;

typedef struct {
    bool before_auth;  /* Set by the caller. Only small requests are taken then. */
    const char *error; /* why the input is malformed; nothing more is taken then */
    /* Internal: */
    buffer_t line;  /* an incomplete line */
    buffer_t words; /* each after its size */
    size_t count;   /* the number of words that have begun */
    size_t missing; /* words of the array that have not begun */
    size_t left;    /* bytes of the present word, with its CRLF */
    size_t bytes;   /* of the request, as far as they are announced */
} resp_parser_t;

void resp_parser_init (resp_parser_t *self);
void resp_parser_clear (resp_parser_t *self);
/*  Returns true if it has a part of a command. */
bool resp_parser_is_midway (const resp_parser_t *self);

/*  Takes bytes up to the end of a command, and returns their number. If a command has ended,
 *  words->count is not 0, and the caller frees words->items. */
size_t resp_parser_feed (resp_parser_t *self, bytes_t input, words_t *words);

#endif
