/*  fuzz_credentials.c - fuzzes the parsers of tokens and secrets. The input is tried as text, and as
 *  the content of a token. An accepted token must give a client.
 */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/cartwheel.h"
#include "messages/credentials.h"
#include "messages/memory.h"

#define VARIANT sodium_base64_VARIANT_URLSAFE_NO_PADDING

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    char why[LIMIT_SENTENCE_BYTES];
    credentials_t token;
    secrets_t secrets;
    credentials_parse_token (bytes_view (data, size), &token);
    if (credentials_parse_secrets (bytes_view (data, size), "input", &secrets, why) == 0 &&
        strlen (secrets.current.text) != SECRET_CHARS)
        abort ();
    size_t room = sizeof "cwu1_" + sodium_base64_encoded_len (size, VARIANT);
    char *text = memory_new (room, 1);
    size_t head = (size_t) snprintf (text, room, "cwu1_");
    sodium_bin2base64 (text + head, room - head, data, size, VARIANT);
    bool usable = credentials_parse_token (bytes_text (text), &token) == 0 && *token.nodes;
    cw_client_t *client = cw_new_token (text, NULL, 1); /* it connects only for a request */
    if (usable != (client != NULL))
        abort ();
    cw_destroy (&client);
    free (text);
    return 0;
}
