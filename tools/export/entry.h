/*  entry.h - one value or count of a text file, and how a JSON object is read as entries.
 *
 *  A row of CSV becomes such an object too, so both formats have the same names and checks.
 */
#ifndef CARTWHEEL_TEXT_ENTRY_H
#define CARTWHEEL_TEXT_ENTRY_H

#include <jansson.h>

#include "messages/bytes.h"

#define ENTRY_NOT_TEXT \
    "not valid text; save the file as UTF-8, or name its encoding: --encoding windows-1252"

typedef struct {
    bytes_t key;
    bytes_t field; /* empty: the key's own value or count */
    bytes_t value;
    bool is_count;
    int64_t count;
    uint64_t expires_ms; /* since 1970; 0: not given */
    uint32_t ttl_s;      /* from the moment of the put; 0: not given */
    uint64_t line;
    size_t order; /* among the entries of its key; the spool sets it */
    bool batched; /* it is written with others (batch.h) */
} entry_t;

/*  Owns the bytes of its entries. */
typedef struct {
    entry_t *items;
    size_t count;
} entries_t;

/*  The columns of CSV, then NULL. An export has the first ENTRY_EXPORTED_COLUMNS. */
extern const char *const entry_columns[];
#define ENTRY_EXPORTED_COLUMNS 8u

/*  Reads the object of a line into an empty list. Returns NULL, or an error that the caller frees.
 *  Call entries_clear in both cases. */
char *entries_parse (entries_t *self, json_t *object, uint64_t line);
/*  Appends a copy. */
void entries_add (entries_t *self, const entry_t *entry);
void entries_clear (entries_t *self);

#endif
