/*  entry.h - one value or count of a text file, and how a JSON object is read as entries.
 *
 *  A row of CSV becomes such an object too, so both formats have the same names and checks.
 */
#ifndef CARTWHEEL_TEXT_ENTRY_H
#define CARTWHEEL_TEXT_ENTRY_H

#include "messages/bytes.h"

#define ENTRY_NOT_TEXT \
    "not valid text; save the file as UTF-8, or name its encoding: --encoding windows-1252"

/*  At most one of the two is given, and the other is 0. */
typedef struct {
    uint64_t expires_ms; /* since 1970 */
    uint32_t ttl_s;      /* from the moment of the write */
} entry_expiry_t;

/*  Whether an entry is written with others (entry_batch.h), and how far that is. */
typedef enum { ENTRY_SINGLE, ENTRY_DUE, ENTRY_SENT, ENTRY_WRITTEN } entry_batch_t;

typedef struct {
    bytes_t key;
    bytes_t field; /* empty: the key's own value or count */
    bytes_t value;
    bool is_count;
    int64_t count;
    entry_expiry_t expiry; /* of the value */
    entry_expiry_t key_expiry;
    bool key_persists; /* The line says that the key has no expiry time. */
    uint64_t line;
    uint64_t read_ms; /* when `line` was parsed */
    size_t order;     /* among the entries of its key; the spool sets it */
    entry_batch_t batch;
    int64_t amount; /* that a batch adds to the count */
} entry_t;

/*  Whether the expiry time of the entry or of its key has passed. */
bool entry_has_expired (const entry_t *self, uint64_t now_ms);
/*  The `ttl` for a put of the entry now; 0: none. */
uint32_t entry_ttl_s (const entry_t *self, uint64_t now_ms);

/*  Owns the bytes of its entries. */
typedef struct {
    entry_t *items;
    size_t count;
} entries_t;

/*  The columns of CSV, then NULL. An export has the first ENTRY_EXPORTED_COLUMNS. */
extern const char *const entry_columns[];
#define ENTRY_EXPORTED_COLUMNS 9u

/*  How to read a file that has its own columns or members. With `value`, `fields` or `json`, the
 *  names in entry_columns have no meaning, except that `key` is the default of `key`. */
typedef struct {
    const char *key;    /* the key's column; NULL: `key` or `key_base64` */
    const char *prefix; /* for each key, or NULL */
    const char *value;  /* the value's column, or NULL */
    bool fields;        /* each column but the key's is a field */
    bool json;          /* The columns but the key's are one JSON object, which is the value */
    const char *expiry; /* the column with the whole key's expiry, in any case; or NULL */
    bool expiry_is_ttl; /* The column `expiry` has a ttl, and not a time. */
    bool dynamodb;      /* The member `expiry` has a time only where DynamoDB would see one. */
} entry_layout_t;

#define ENTRY_LAYOUT_HINT \
    "choose the key with --key NAME, and the value with --value NAME, --fields or --json-value"

/*  Whether the layout has `value`, `fields` or `json`. */
bool entry_layout_is_own (const entry_layout_t *layout);
/*  Whether a column of this name is the layout's `expiry`. */
bool entry_layout_is_expiry (const entry_layout_t *layout, bytes_t name);
/*  The option that gives `expiry`. */
const char *entry_layout_expiry_option (const entry_layout_t *layout);
/*  If a column is named like an expiry time but sets none, returns the advice for it, which the
 *  caller frees. Otherwise NULL. */
char *entry_layout_advise (const entry_layout_t *layout, bytes_t name);

/*  Reads a JSON object, which json_text_check has passed, into an empty list. Returns NULL, or an
 *  error that the caller frees. Call entries_clear in both cases. */
char *entries_parse (entries_t *self, bytes_t object, const entry_layout_t *layout, uint64_t line,
                     uint64_t now_ms);
/*  Appends a copy. */
void entries_add (entries_t *self, const entry_t *entry);
void entries_clear (entries_t *self);

#endif
