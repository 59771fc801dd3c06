/*  compression_mark.c - see compression_mark.h. */
#include "compression_mark.h"

#include "store/identity_row.h"

bool compression_mark_is_in (store_database_t database, bytes_t key)
{
    return database == STORE_MEMBERS && bytes_equal (key, bytes_text (IDENTITY_ROW_KEY));
}

int compression_mark_put (btrees_t *trees, compression_t compression, bytes_t row)
{
    bytes_t key = bytes_text (IDENTITY_ROW_KEY);
    bytes_t stored = identity_row_with_mark (row, compression != COMPRESSION_NONE);
    int error = stored.size > 0 ? btrees_put (trees, STORE_MEMBERS, key, stored)
                                : btrees_delete (trees, STORE_MEMBERS, key);
    bytes_clear (&stored);
    return error;
}

static int s_update (btrees_t *trees, compression_t *compression, bool copied)
{
    bytes_t row = {0};
    int error = btrees_get (trees, STORE_MEMBERS, bytes_text (IDENTITY_ROW_KEY), &row);
    if (error && error != DB_NOTFOUND)
        return error;
    bool marked = identity_row_has_mark (row);
    /* A folder that has never been compressed has no dictionary, and opens without its leaves. */
    error = marked || *compression == COMPRESSION_ZSTD ? btrees_load_dictionary (trees) : 0;
    if (error)
        return error;
    if (*compression != COMPRESSION_ZSTD)
        *compression = marked && !copied ? COMPRESSION_LEFT : COMPRESSION_NONE;
    if (marked == (*compression != COMPRESSION_NONE))
        return 0;
    return compression_mark_put (trees, *compression, row);
}

int compression_mark_settle (btrees_t *trees, DB *members, compression_t *compression, bool copied)
{
    int error = s_update (trees, compression, copied);
    if (error)
        return error;
    if (btrees_changed (trees)) {
        error = btrees_commit (trees, DB_TXN_SYNC);
        /* The file gets these rows too, because a salvage may have to do without the log. */
        error = error ? error : members->sync (members, 0);
    } else
        error = btrees_rest (trees);
    if (!error && *compression == COMPRESSION_ZSTD)
        btrees_compress (trees);
    return error;
}
