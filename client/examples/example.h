/*  example.h - shared by the examples: a client, a new key, and an exit after an error. */
#ifndef CARTWHEEL_EXAMPLE_H
#define CARTWHEEL_EXAMPLE_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/cartwheel.h"

#define EXAMPLE_KEY_CHARS 64

static inline cw_client_t *example_open (void)
{
    char why[256];
    cw_client_t *client = cw_open (10000, why, sizeof why);
    if (!client) {
        fprintf (stderr, "%s\n", why);
        exit (1);
    }
    return client;
}

static inline cw_status_t example_check (const cw_client_t *client, cw_status_t status)
{
    if (status != CW_OK && status != CW_NOT_FOUND && status != CW_CHANGED) {
        fprintf (stderr, "%s: %s\n", cw_status_name (status), cw_error (client));
        exit (1);
    }
    return status;
}

/*  Appends 32 random digits to the prefix in `key`. */
static inline void example_complete_key (char key[EXAMPLE_KEY_CHARS])
{
    uint8_t drawn[CW_PUT_ID_BYTES];
    cw_put_id (drawn);
    for (size_t i = 0; i < sizeof drawn; i++)
        snprintf (key + strlen (key), EXAMPLE_KEY_CHARS - strlen (key), "%02x", drawn[i]);
}

#endif
