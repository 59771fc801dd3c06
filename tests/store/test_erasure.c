/*  test_erasure.c - no file keeps pieces of deleted records for longer than security.md says. */
#include <criterion/criterion.h>
#include <dirent.h>

#include "bdb_rig.h"
#include "session.h"
#include "messages/minmax.h"
#include "store/bdb/log/log_files.h"
#include "store/bdb/pages/page.h"

constexpr unsigned SESSIONS = 3000; /* enough for a dictionary */
/*  Only the deleted sessions have it. It exceeds the 6 bytes of padding in a page's header. */
#define SECRET "secret_token="

typedef struct {
    char folder[FOLDER_PATH_BYTES];
    store_t *store;
    store_options_t options;
    unsigned rows; /* that members.db and slots.db have got */
} rig_t;

static void s_open (rig_t *rig)
{
    rig->options.folder = rig->folder;
    rig->options.durability = DURABILITY_BATCH; /* with the direct log */
    rig->options.cache_bytes = 1u << 20;
    rig->store = bdb_open (&rig->options, bdb_rig_why);
    cr_assert_not_null (rig->store, "%s", bdb_rig_why);
}

static void s_ok (const rig_t *rig, int result)
{
    cr_assert_eq (result, STORE_OK, "%s", store_error (rig->store));
}

static bytes_t s_key (uint8_t *data, unsigned i)
{
    bytes_write_number (data, i * UINT64_C (2654435761) % 0xff000000u, 4);
    return bytes_view (data, 4);
}

/*  Sessions lie in leaves, in cells and on overflow pages. The two small files grow meanwhile, so
 *  their new pages get memory that has held sessions. */
static void s_put_sessions (rig_t *rig, unsigned first, unsigned count, const char *field)
{
    static const size_t sizes[] = {300, 400, 600, 1200, 1800, 300, 400, 9000};
    buffer_t record;
    buffer_init (&record, SIZE_MAX);
    for (unsigned i = first; i < first + count; i++) {
        char text[9100];
        uint8_t key[4];
        size_t size = 0;
        while (size < sizes[i % 8])
            size += (size_t) snprintf (text + size, sizeof text - size, "%s%08zx;", field,
                                       i * 2654435761u + size);
        session_record (bytes_view (text, size), 0, &record);
        s_ok (rig, store_put (rig->store, STORE_DATA, s_key (key, i), buffer_view (&record)));
        if (i % 10 == 0)
            s_ok (rig, store_put (rig->store, STORE_HINTS, s_key (key, i), buffer_view (&record)));
        if (i % 10 == 0) {
            static const uint8_t row[1500];
            bytes_t value = bytes_view (row, ++rig->rows % 16 == 0 ? sizeof row : 300);
            s_ok (rig, store_put (rig->store, STORE_MEMBERS, s_key (key, rig->rows), value));
            s_ok (rig, store_put (rig->store, STORE_SLOTS, s_key (key, rig->rows), value));
            s_ok (rig, store_commit (rig->store));
        }
    }
    buffer_clear (&record);
}

static void s_delete_sessions (rig_t *rig)
{
    uint8_t key[4];
    for (unsigned i = 0; i < SESSIONS; i++) {
        s_ok (rig, store_delete (rig->store, STORE_DATA, s_key (key, i)));
        s_ok (rig, store_delete (rig->store, STORE_HINTS, s_key (key, i)));
    }
}

static void s_checkpoint (rig_t *rig)
{
    bool done;
    s_ok (rig, store_commit (rig->store));
    s_ok (rig, store_flush (rig->store));
    s_ok (rig, store_checkpoint (rig->store, true, &done));
}

static void s_compact (rig_t *rig, store_database_t database)
{
    store_compaction_t job = {.database = database};
    while (!job.ended)
        s_ok (rig, bdb_rig_compact (rig->store, &job));
    cr_assert_eq (job.status, STATUS_OK, "%s", job.why);
}

/*  Counts the secrets in a file from an offset on. */
static unsigned s_count (const char *folder, const char *name, size_t from)
{
    size_t size;
    unsigned count = 0;
    uint8_t *data = folder_read (folder, name, &size);
    for (uint8_t *at = data + MIN_OF (from, size);
         (at = memmem (at, size - (size_t) (at - data), SECRET, strlen (SECRET))); at++)
        count++;
    free (data);
    return count;
}

/*  No file has a secret, except the log before `since`, which is a store_watermark. */
static void s_expect_none (const char *folder, uint64_t since)
{
    lsn_t first = lsn_from_number (since);
    DIR *files = opendir (folder);
    cr_assert_not_null (files);
    for (const struct dirent *file; (file = readdir (files));) {
        uint32_t log = log_files_number (file->d_name);
        if (file->d_name[0] == '.' || (log > 0 && log < first.file))
            continue;
        unsigned count = s_count (folder, file->d_name, log == first.file ? first.offset : 0);
        cr_expect_eq (count, 0, "%s has %u pieces of deleted sessions", file->d_name, count);
    }
    closedir (files);
}

static void s_close (rig_t *rig)
{
    store_destroy (&rig->store);
    folder_remove (rig->folder);
}

/*  `kept` other sessions outlive the compaction, and further ones follow it. */
static void s_delete_and_compact (rig_t *rig, unsigned kept)
{
    char backup[FOLDER_PATH_BYTES];
    uint64_t bytes;
    s_put_sessions (rig, SESSIONS, kept, "color=");
    s_delete_sessions (rig);
    s_compact (rig, STORE_DATA);
    s_compact (rig, STORE_HINTS);
    s_checkpoint (rig);
    uint64_t since = store_watermark (rig->store);
    s_expect_none (rig->folder, since);
    s_put_sessions (rig, SESSIONS + kept, 1000, "color=");
    s_checkpoint (rig);
    s_expect_none (rig->folder, since);
    folder_make (backup);
    cr_assert_eq (store_backup (rig->store, backup, &bytes, bdb_rig_why), STATUS_OK);
    s_expect_none (backup, since);
    folder_remove (backup);
    s_close (rig);
}

static void s_begin (rig_t *rig, unsigned count)
{
    folder_make (rig->folder);
    s_open (rig);
    s_put_sessions (rig, 0, count, SECRET);
    s_checkpoint (rig);
    cr_assert_gt (s_count (rig->folder, "data.db", 0), 0);
}

Test (erasure, a_compaction_leaves_nothing_of_deleted_sessions)
{
    rig_t rig = {0};
    s_begin (&rig, 1500);
    s_delete_and_compact (&rig, 500);
}

/*  Only a dictionary and its spare copy have pieces of compressed sessions as plain text. */
static void s_replace_the_dictionary (unsigned kept, bool compresses)
{
    rig_t rig = {.options.compresses = true};
    s_begin (&rig, SESSIONS);
    cr_assert_gt (s_count (rig.folder, "members.db", 0), 0);
    store_destroy (&rig.store);
    rig.options.compresses = compresses;
    s_open (&rig);
    s_delete_and_compact (&rig, kept);
}

Test (erasure, a_new_dictionary_leaves_nothing_of_the_old_one)
{
    s_replace_the_dictionary (SESSIONS, true);
}

Test (erasure, the_way_back_leaves_nothing_of_the_dictionary)
{
    s_replace_the_dictionary (100, false);
}

Test (erasure, a_checkpoint_erases_deleted_values_from_the_databases)
{
    for (uint32_t page_bytes = PAGE_BYTES_MIN; page_bytes <= PAGE_BYTES_MAX; page_bytes *= 128) {
        rig_t rig = {.options.page_bytes = page_bytes};
        s_begin (&rig, 300);
        s_put_sessions (&rig, SESSIONS, 100, "color=");
        s_delete_sessions (&rig);
        s_checkpoint (&rig);
        s_expect_none (rig.folder, store_watermark (rig.store));
        s_close (&rig);
    }
}

Test (erasure, a_recovery_writes_no_pieces_of_sessions_into_other_files)
{
    rig_t rig = {0};
    folder_make (rig.folder);
    pid_t child = fork ();
    if (child == 0) {
        s_open (&rig);
        s_put_sessions (&rig, 0, 1500, SECRET);
        s_ok (&rig, store_flush (rig.store));
        kill (getpid (), SIGKILL);
    }
    cr_assert_eq (waitpid (child, NULL, 0), child);
    s_open (&rig);
    cr_assert_gt (s_count (rig.folder, "data.db", 0), 1500);
    cr_expect_eq (s_count (rig.folder, "members.db", 0), 0);
    cr_expect_eq (s_count (rig.folder, "slots.db", 0), 0);
    s_close (&rig);
}
