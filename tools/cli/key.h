/*  key.h - the printed form of keys: UTF-8 text unchanged, and any other byte as \xNN.
 *
 *  A printed key can be passed back as an argument. A backslash stands for itself, but is printed
 *  as \x5c where it would start an escape.
 */
#ifndef CARTWHEEL_KEY_H
#define CARTWHEEL_KEY_H

#include "client/cartwheel.h"
#include "messages/codec.h"
#include "messages/limits.h"
#include "options.h"
#include "tools/common/redis_layout.h"

/*  Each command that takes a key or a prefix has this row. */
#define KEY_DATABASE_OPTION                                                 \
    "--database", "N", "use this Redis database; keys are named within it", \
        .max = REDIS_LAYOUT_DATABASES_COUNT - 1, .once = true

/*  These convert a key to its printed form, and back. The caller frees the result. */
char *key_print (bytes_t key);
bytes_t key_read (const char *text);

/*  Resolves a typed key, within --database. Returns the unescaped key if it exists. Otherwise
 *  returns the literal text, since a program may have written such a key. Only a text with \xNN
 *  costs a request. The caller frees the result. */
bytes_t key_find (const options_t *options, cw_client_t *client, const char *text);

/*  The prefix that all matches of key_begins share, for filtering on the nodes. The caller frees
 *  it. */
bytes_t key_read_prefix (const char *text);

/*  Returns true if the key begins with the prefix, read either unescaped or literally. */
bool key_begins (bytes_t key, const char *prefix);

/*  Warns of each given prefix that ends with `*`, as a pattern of Redis would. */
void key_warn_of_patterns (const options_t *options);

typedef struct {
    uint8_t data[LIMIT_FIELD_BYTES];
} key_field_t;

/*  The field of `key` that --field names; empty: none. A printed name is resolved as by key_find,
 *  and then lies in `room`. */
cw_bytes_t key_field (const options_t *options, cw_client_t *client, bytes_t key,
                      key_field_t *room);
/*  Works like key_field, for a field that `text` names. `text` may be NULL. */
cw_bytes_t key_find_field (cw_client_t *client, bytes_t key, const char *text, key_field_t *room);

/*  An argument names a key in two forms: with its escapes read, and as it is. */
typedef struct {
    bytes_t key;
    size_t argument;
} key_form_t;

/*  The keys that a command takes, by --database, a prefix and the keys after an import's file. */
typedef struct {
    const options_t *options;
    const char *prefix; /* or NULL */
    bool *found;       /* by argument: the file has that key; [0]: it has any selected key. Owned */
    key_form_t *forms; /* two for each argument, sorted by key; owned */
    size_t forms_count;
    int database; /* of Redis, within which the prefix and the keys are meant; -1: none */
    char *listed; /* a prefix for key_scan.h that covers the selection; owned. NULL: all keys */
} key_selection_t;

key_selection_t key_selection_new (const options_t *options, const char *prefix);
void key_selection_clear (key_selection_t *self);
/*  Returns true if nothing narrows the selection. */
bool key_selection_is_all (const key_selection_t *self);
/*  Whether the key is selected. If so, it counts as found. */
bool key_selection_take (key_selection_t *self, bytes_t key);
/*  Says on standard error what was asked for, and is not in the file `name`. False: there is such
 *  a thing. */
bool key_selection_check (const key_selection_t *self, const char *name);

#endif
