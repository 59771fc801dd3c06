/*  wound.c - damages records as a flipped bit in memory does: their pages keep valid checksums.
 *
 *  wound FOLDER data|hints [KEY]
 *      changes the last byte of each record, or of the records of KEY, and prints their number
 *  wound FOLDER charter BYTE
 *      replaces the record of the node's identity with that one byte, and prints 1
 *  wound FOLDER newer
 *      records a capability of a later release as used, and prints 1
 *
 *  The folder's node must be stopped.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/capabilities.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "store/identity_row.h"
#include "store/record.h"
#include "store/store.h"

typedef struct {
    bytes_t name;  /* of the key; empty: all */
    size_t prefix; /* of a record's key before it */
    bytes_t *keys; /* owned, like the values */
    bytes_t *values;
    size_t count;
} wound_t;

static bool s_visit (void *argument, bytes_t key, bytes_t value)
{
    wound_t *self = argument;
    bytes_t name = bytes_view (key.data + self->prefix, key.size - self->prefix);
    if (self->name.size > 0 && !bytes_equal (name, self->name))
        return true;
    self->keys = memory_resize (self->keys, self->count + 1, sizeof *self->keys);
    self->values = memory_resize (self->values, self->count + 1, sizeof *self->values);
    self->keys[self->count] = bytes_copy (key.data, key.size);
    self->values[self->count++] = bytes_copy (value.data, value.size);
    return true;
}

static int s_strike (store_t *store, store_database_t database, wound_t *self)
{
    const bytes_t none = {0};
    int rc = store_scan (store, database, none, none, 0, s_visit, self);
    for (size_t i = 0; i < self->count; i++) {
        self->values[i].data[self->values[i].size - 1] ^= 1;
        if (rc == STORE_OK)
            rc = store_put (store, database, self->keys[i], self->values[i]);
        bytes_clear (&self->keys[i]);
        bytes_clear (&self->values[i]);
    }
    free (self->keys);
    free (self->values);
    return rc == STORE_OK ? store_commit (store) : rc;
}

static int s_replace_charter (store_t *store, const char *number, wound_t *self)
{
    uint8_t byte = (uint8_t) strtoul (number, NULL, 0);
    int rc = store_put (store, STORE_MEMBERS, bytes_text ("charter"), bytes_view (&byte, 1));
    self->count = 1;
    return rc == STORE_OK ? store_commit (store) : rc;
}

static int s_use_newer_format (store_t *store, wound_t *self)
{
    bytes_t row;
    identity_t identity;
    buffer_t newer;
    if (store_get (store, STORE_MEMBERS, bytes_text ("charter"), &row) != STORE_OK ||
        identity_row_decode (row, &identity, NULL) != 0)
        return STORE_FAILED;
    identity.used |= ~CAPABILITIES_KNOWN;
    buffer_init (&newer, SIZE_MAX);
    (void) codec_encode (&identity_schema, &identity, &newer);
    codec_clear (&identity_schema, &identity);
    int rc = store_put (store, STORE_MEMBERS, bytes_text ("charter"), buffer_view (&newer));
    buffer_clear (&newer);
    self->count = 1;
    return rc == STORE_OK ? store_commit (store) : rc;
}

int main (int argc, char **argv)
{
    char why[LIMIT_SENTENCE_BYTES] = "wound FOLDER data [KEY] | hints [KEY] | charter BYTE | newer";
    if (argc < 3) {
        fprintf (stderr, "%s\n", why);
        return 2;
    }
    bool hints = strcmp (argv[2], "hints") == 0;
    wound_t self = {.name = bytes_text (argc > 3 ? argv[3] : ""),
                    .prefix = hints ? RECORD_HINT_PREFIX_BYTES : RECORD_KEY_PREFIX_BYTES};
    store_options_t options = {.folder = argv[1],
                               .durability = DURABILITY_BATCH,
                               .cache_bytes = 1 << 20,
                               .page_bytes = 4096};
    store_t *store = bdb_open (&options, why);
    int rc = STORE_FAILED;
    if (store != NULL && argc > 3 && strcmp (argv[2], "charter") == 0)
        rc = s_replace_charter (store, argv[3], &self);
    else if (store != NULL && strcmp (argv[2], "newer") == 0)
        rc = s_use_newer_format (store, &self);
    else if (store != NULL)
        rc = s_strike (store, hints ? STORE_HINTS : STORE_DATA, &self);
    if (rc != STORE_OK) {
        fprintf (stderr, "wound: %s\n", store ? store_error (store) : why);
        store_destroy (&store);
        return 1;
    }
    store_destroy (&store);
    printf ("%zu\n", self.count);
    return 0;
}
