/*  test_scrub.c - pages rot under an open store. Scrubs and backups find each one. */
#include "bdb_rig.h"

#define PAGE 4096u

static char s_folder[FOLDER_PATH_BYTES], s_copy[FOLDER_PATH_BYTES];

static store_t *s_open (void)
{
    bdb_rig_make (s_folder);
    folder_make (s_copy);
    return bdb_rig_open (s_folder);
}

static void s_close (store_t **store_p)
{
    store_destroy (store_p);
    folder_remove (s_folder);
    folder_remove (s_copy);
}

/*  The number of mended pages, or -1 if the store has failed. */
static int s_scrub (store_t *store)
{
    store_scrub_t job = {.wall_ms = 7000};
    store_set_blocking (store, true);
    while (!job.ended)
        if (store_scrub (store, &job) != STORE_OK)
            return -1;
    cr_assert_eq (job.done_bytes, job.bytes);
    return (int) job.mended;
}

static status_t s_back_up (store_t *store)
{
    return store_backup (store, s_copy, &(uint64_t){0}, bdb_rig_why);
}

enum { FLIPPED, ZEROED, MISPLACED, LAST_ZEROED, LAST_CUT, FIRST_FLAG, DAMAGES };

static void s_damage (int how)
{
    size_t size;
    uint8_t *data = folder_read (s_folder, "data.db", &size), *page = data + size / PAGE / 2 * PAGE;
    page[PAGE / 2] ^= how == FLIPPED;
    data[26] ^= how == FIRST_FLAG;
    if (how == ZEROED || how == LAST_ZEROED)
        memset (how == ZEROED ? page : data + size - PAGE, 0, PAGE);
    if (how == MISPLACED)
        memcpy (page, page + PAGE, PAGE);
    folder_write (s_folder, "data.db", data, how == LAST_CUT ? size - PAGE : size);
    free (data);
}

Test (scrub, a_cached_page_stops_backups_until_it_is_mended)
{
    store_t *store = s_open ();
    cr_assert (bdb_rig_readable (store, "before the damage"));
    for (int how = 0; how < DAMAGES; how++) {
        bool done = false;
        s_damage (how);
        cr_assert_eq (s_back_up (store), STATUS_INTERNAL, "%d", how);
        cr_assert_not_null (strstr (bdb_rig_why, "damaged page"), "%d: %s", how, bdb_rig_why);
        cr_assert_eq (s_scrub (store), 1, "%d: %s", how, store_error (store));
        cr_assert (store_checkpoint (store, false, &done) == STORE_OK && done);
        cr_assert_eq (s_scrub (store), 0);
    }
    cr_assert_eq (s_back_up (store), STATUS_OK, "%s", bdb_rig_why);
    s_close (&store);
}

Test (scrub, another_page_fails_the_store)
{
    for (int how = 0; how < FIRST_FLAG; how++) {
        store_t *store = s_open ();
        s_damage (how);
        cr_assert_eq (s_scrub (store), -1, "%d", how);
        cr_assert (store_damaged (store), "%d: %s", how, store_error (store));
        cr_assert_eq (store_scrubbed (store), 0);
        s_close (&store);
    }
}

Test (scrub, unwritten_pages_are_no_damage_and_the_end_is_kept)
{
    folder_make (s_folder);
    store_t *store = bdb_rig_open (s_folder);
    bdb_rig_fill (store);
    cr_assert_eq (s_scrub (store), 0);
    store_destroy (&store);
    store = bdb_rig_open (s_folder);
    cr_assert_eq (store_scrubbed (store), 7);
    store_destroy (&store);
    folder_remove (s_folder);
}

Test (scrub, a_damaged_log_stops_backups)
{
    store_t *store = s_open ();
    size_t size;
    uint8_t *log = folder_read (s_folder, "log.0000000001", &size);
    log[50000] ^= 1;
    folder_write (s_folder, "log.0000000001", log, size);
    free (log);
    cr_assert_eq (s_back_up (store), STATUS_INTERNAL);
    cr_assert_not_null (strstr (bdb_rig_why, "is damaged"), "%s", bdb_rig_why);
    s_close (&store);
}
