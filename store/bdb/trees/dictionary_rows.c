/*  dictionary_rows.c - see dictionary_rows.h. */
#include "dictionary_rows.h"

#include <xxhash.h>

#include "store/bdb/errors/diagnosis.h"
#include "room.h"

/* A row has the dictionary's content, the id of the data file, and a checksum of both. */
constexpr size_t CHECKSUM_BYTES = 8;
constexpr size_t TRAILER_BYTES = DB_FILE_ID_LEN + CHECKSUM_BYTES;
static_assert (DICTIONARY_ROWS_MAX_BYTES == DICTIONARY_MAX_BYTES + TRAILER_BYTES);

static bool s_is_intact (bytes_t row)
{
    if (row.size <= TRAILER_BYTES)
        return false;
    size_t size = row.size - CHECKSUM_BYTES;
    return bytes_read_number (row.data + size, CHECKSUM_BYTES) == XXH3_64bits (row.data, size);
}

bool dictionary_rows_decode (bytes_t row, dictionary_t *dictionary)
{
    return s_is_intact (row) &&
           dictionary_load (dictionary, bytes_view (row.data, row.size - TRAILER_BYTES));
}

static int s_file_id (DB *db, uint8_t *id)
{
    DB_MPOOLFILE *pages = db->get_mpf (db);
    return pages->get_fileid (pages, id);
}

/*  Reads a row, and cuts off an overlong one. An absent row reads as an empty one. */
static int s_read (DB *db, DB_TXN *batch, const char *key, room_t *room)
{
    DBT name = room_lend (bytes_text (key)), row = room_empty (room, DICTIONARY_ROWS_MAX_BYTES + 1);
    row.flags |= DB_DBT_PARTIAL;
    row.dlen = row.ulen;
    int error = db->get (db, batch, &name, &row, 0);
    room->size = error ? 0 : row.size;
    return error == DB_NOTFOUND ? 0 : error;
}

/*  Writes a row, or deletes it if it is empty. */
static int s_write (DB *db, DB_TXN *batch, const char *key, bytes_t row)
{
    DBT name = room_lend (bytes_text (key)), entry = room_lend (row);
    return row.size > 0 ? db->put (db, batch, &name, &entry, 0) : db->del (db, batch, &name, 0);
}

static int s_write_spare (dictionary_rows_t rows, bytes_t row)
{
    return s_write (rows.members, rows.batch, DICTIONARY_ROWS_SPARE_KEY, row);
}

int dictionary_rows_save (dictionary_rows_t rows, const dictionary_t *dictionary)
{
    bytes_t content = dictionary_content (dictionary);
    size_t size = content.size + DB_FILE_ID_LEN;
    uint8_t *data = memcpy (memory_new (size + CHECKSUM_BYTES, 1), content.data, content.size);
    bytes_t row = bytes_own (data, size + CHECKSUM_BYTES);
    int error = s_file_id (rows.data, data + content.size);
    bytes_write_number (data + size, XXH3_64bits (data, size), CHECKSUM_BYTES);
    if (!error)
        error = s_write (rows.data, rows.batch, DICTIONARY_ROWS_KEY, row);
    if (!error && rows.members)
        error = s_write_spare (rows, row);
    bytes_clear (&row);
    return error;
}

/*  Loads the main copy. Without one, it checks that the spare belongs to another file. */
static int s_load (DB *data, bytes_t row, bytes_t spare, dictionary_t *dictionary)
{
    uint8_t id[DB_FILE_ID_LEN];
    int error = s_file_id (data, id);
    if (error)
        return error;
    bool lost = row.size == 0 && s_is_intact (spare) &&
                memcmp (spare.data + spare.size - TRAILER_BYTES, id, sizeof id) == 0;
    if (!lost && (row.size == 0 || dictionary_rows_decode (row, dictionary)))
        return 0;
    data->errx (data, DIAGNOSIS_DICTIONARY " in data.db is %s", lost ? "absent" : "not valid");
    return DB_VERIFY_BAD;
}

int dictionary_rows_load (dictionary_rows_t rows, dictionary_t *dictionary, spare_change_t *change)
{
    room_t row = {0}, spare = {0};
    *change = SPARE_KEPT;
    int error = s_read (rows.data, rows.batch, DICTIONARY_ROWS_KEY, &row);
    if (!error)
        error = s_read (rows.members, rows.batch, DICTIONARY_ROWS_SPARE_KEY, &spare);
    if (!error)
        error = s_load (rows.data, room_view (&row), room_view (&spare), dictionary);
    if (!error && !bytes_equal (room_view (&row), room_view (&spare))) {
        *change = row.size > 0 ? SPARE_REWRITTEN : SPARE_DELETED;
        error = s_write_spare (rows, room_view (&row));
    }
    free (row.data);
    free (spare.data);
    return error;
}
