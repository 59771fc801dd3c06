/*  test_watermark.c - after a power cut, notes in the log tell damage from a torn write. */
#include "bdb_rig.h"

#include "store/salvage/replay.h"

#define LOG "log.0000000001"
#define FLUSHED_COUNT 20 /* commits with a flush each; as many follow without one */
constexpr uint64_t SECTOR_BYTES = 512;

static char s_folder[FOLDER_PATH_BYTES];

static void s_end (void)
{
    folder_remove (s_folder);
}

TestSuite (watermark, .fini = s_end);

/*  The value of a commit has its key as text, and then the bytes `rest`. */
static void s_commit (store_t *store, int number, bytes_t rest)
{
    char key[16], value[2048] = "";
    bdb_rig_key (key, number);
    snprintf (value, sizeof value, "value of %s", key);
    if (rest.size > 0)
        memcpy (value + 32, rest.data, rest.size);
    cr_assert_eq (store_put (store, STORE_DATA, bytes_text (key), bytes_view (value, sizeof value)),
                  STORE_OK);
    cr_assert_eq (store_commit (store), STORE_OK);
}

/*  Leaves a folder whose control file is as old as the open, as a power cut does. The whole log has
 *  reached the disk. */
static void s_cut_power (bytes_t in_values)
{
    folder_make (s_folder);
    pid_t child = fork ();
    if (child == 0) {
        size_t size;
        store_options_t options = {
            .folder = s_folder, .durability = DURABILITY_PERIODIC, .cache_bytes = 1u << 20};
        store_t *store = bdb_open (&options, bdb_rig_why);
        uint8_t *control = folder_read (s_folder, "flushed", &size);
        for (int i = 0; i < 2 * FLUSHED_COUNT; i++) {
            s_commit (store, i, in_values);
            cr_assert (i >= FLUSHED_COUNT || store_flush (store) == STORE_OK);
        }
        folder_write (s_folder, "flushed", control, size);
        kill (getpid (), SIGKILL);
    }
    int status;
    cr_assert_eq (waitpid (child, &status, 0), child);
    cr_assert (WIFSIGNALED (status) && WTERMSIG (status) == SIGKILL);
}

/*  Flips a bit in the log of a commit, or zeroes 4 KB from the next sector on. */
static void s_spoil (int number, bool whole_sector)
{
    char key[16], text[32];
    size_t size;
    bdb_rig_key (key, number);
    snprintf (text, sizeof text, "value of %s", key);
    uint8_t *log = folder_read (s_folder, LOG, &size),
            *at = memmem (log, size, text, strlen (text));
    cr_assert_not_null (at);
    if (whole_sector)
        memset (at - (size_t) (at - log) % SECTOR_BYTES + SECTOR_BYTES, 0x00, 8 * SECTOR_BYTES);
    else
        *at ^= 1;
    folder_write (s_folder, LOG, log, size);
    free (log);
}

static void s_expect_recovered (int count)
{
    store_t *store = bdb_rig_open (s_folder);
    for (int i = 0; i < count; i++) {
        char key[16];
        cr_assert_eq (store_get (store, STORE_DATA, bdb_rig_key (key, i), &(bytes_t){0}), STORE_OK);
    }
    store_destroy (&store);
}

Test (watermark, a_bad_record_before_a_noted_end_is_damage)
{
    for (int i = 0; i < 4; i++) {
        replay_t salvaged;
        s_cut_power ((bytes_t){0});
        s_spoil (i % 2 ? 0 : i == 0 ? FLUSHED_COUNT - 1 : FLUSHED_COUNT / 2, i >= 2);
        store_options_t options = {.folder = s_folder, .cache_bytes = 1u << 20};
        cr_assert_null (bdb_open (&options, bdb_rig_why), "case %d", i);
        cr_assert (options.damaged, "%s", bdb_rig_why);
        cr_assert_not_null (strstr (bdb_rig_why, "the end of its log is missing"), "%s",
                            bdb_rig_why);
        cr_assert_eq (replay_shadow (s_folder, 1u << 20, &salvaged), 0);
        cr_assert_neq (salvaged.consistent, UINT64_MAX, "a salvage knows of the loss too");
        folder_remove (s_folder);
    }
    folder_make (s_folder);
}

Test (watermark, a_hole_behind_the_last_flush_is_no_damage)
{
    s_cut_power ((bytes_t){0});
    s_spoil (FLUSHED_COUNT, true);
    s_expect_recovered (FLUSHED_COUNT);
    s_expect_recovered (FLUSHED_COUNT);
}

Test (watermark, the_notes_of_another_store_in_a_value_prove_nothing)
{
    size_t size;
    bdb_rig_make (s_folder);
    store_t *other = bdb_rig_open (s_folder);
    bdb_rig_fill (other);
    bdb_rig_fill (other);
    s_commit (other, 0, (bytes_t){0});
    store_destroy (&other);
    uint8_t *log = folder_read (s_folder, LOG, &size), *last = NULL;
    for (uint8_t *at = log; (at = memmem (at, size - (size_t) (at - log), "CWend", 5)); at++)
        last = at;
    cr_assert_not_null (last);
    folder_remove (s_folder);
    s_cut_power (bytes_view (last - 64, 128));
    s_spoil (FLUSHED_COUNT, false);
    s_expect_recovered (FLUSHED_COUNT);
    free (log);
}
