/*  test_unclean_stop.c - a start detects how the previous process ended. */
#include "tests/store/folder.h"

#include "actors/runtime/folder/unclean_stop.h"
#include "messages/limits.h"
#include "store/folder.h"

#include <errno.h>

static bool s_begin (const char *folder, durability_t durability)
{
    char why[LIMIT_SENTENCE_BYTES] = "";
    bool unclean = true;
    cr_assert_eq (unclean_stop_begin (folder, durability, &unclean, why), 0, "%s", why);
    return unclean;
}

/*  As if the file had been written before the machine started. */
static void s_restart_machine (const char *folder)
{
    size_t size;
    char *line = (char *) folder_read (folder, "boot", &size);
    cr_assert_gt (size, 8);
    line[0] = line[0] == '0' ? '1' : '0';
    folder_write (folder, "boot", line, size);
    free (line);
}

Test (unclean_stop, only_a_machine_that_stopped_under_unsynced_writes_is_unclean)
{
    static const struct {
        durability_t durability;
        bool unclean;
    } rows[] = {{DURABILITY_BATCH, false}, {DURABILITY_PERIODIC, true}, {DURABILITY_NONE, true}};
    for (size_t i = 0; i < 3; i++) {
        char folder[FOLDER_PATH_BYTES];
        folder_make (folder);
        cr_assert_not (s_begin (folder, rows[i].durability), "the first start");
        cr_assert_not (s_begin (folder, rows[i].durability), "the process was killed");
        s_restart_machine (folder);
        /* The previous process's durability decides, whatever this process uses. */
        cr_assert_eq (s_begin (folder, DURABILITY_BATCH), rows[i].unclean);
        unclean_stop_end (folder);
        folder_remove (folder);
    }
}

Test (unclean_stop, a_start_that_cannot_write_gets_advice_for_its_error)
{
    char folder[FOLDER_PATH_BYTES], path[2 * FOLDER_PATH_BYTES], why[LIMIT_SENTENCE_BYTES] = "";
    bool unclean;
    folder_make (folder);
    snprintf (path, sizeof path, "%s/boot.new", folder);
    cr_assert_eq (symlink ("/dev/full", path), 0);
    cr_assert_eq (unclean_stop_begin (folder, DURABILITY_PERIODIC, &unclean, why), -1);
    cr_assert_not_null (strstr (why, "free some space"), "%s", why);
    cr_assert_not_null (strstr (folder_write_advice (EIO), "disk errors"));
    cr_assert_not_null (strstr (folder_write_advice (EROFS), "mounted for writing"));
    folder_remove (folder);
}

Test (unclean_stop, a_clean_end_leaves_nothing_to_doubt)
{
    char folder[FOLDER_PATH_BYTES], path[FOLDER_PATH_BYTES + 16];
    folder_make (folder);
    snprintf (path, sizeof path, "%s/boot", folder);
    cr_assert_not (s_begin (folder, DURABILITY_NONE));
    cr_assert_eq (access (path, F_OK), 0);
    unclean_stop_end (folder);
    cr_assert_eq (access (path, F_OK), -1);
    cr_assert_not (s_begin (folder, DURABILITY_NONE));
    folder_remove (folder);
}

Test (unclean_stop, it_stays_unclean_until_a_clean_end)
{
    char folder[FOLDER_PATH_BYTES];
    folder_make (folder);
    cr_assert_not (s_begin (folder, DURABILITY_PERIODIC));
    s_restart_machine (folder);
    for (int i = 0; i < 3; i++) /* killed before anything could be made of it */
        cr_assert (s_begin (folder, DURABILITY_BATCH));
    unclean_stop_end (folder);
    cr_assert_not (s_begin (folder, DURABILITY_PERIODIC));
    folder_remove (folder);
}

Test (unclean_stop, what_cannot_be_read_is_doubted)
{
    static const char *const contents[] = {"", "\n", "half", "\xff\xfe \x80"};
    for (size_t i = 0; i < sizeof contents / sizeof *contents; i++) {
        char folder[FOLDER_PATH_BYTES];
        folder_make (folder);
        folder_write (folder, "boot", contents[i], strlen (contents[i]));
        cr_assert (s_begin (folder, DURABILITY_BATCH), "%zu", i);
        folder_remove (folder);
    }
}

Test (unclean_stop, a_folder_that_cannot_be_written_is_explained)
{
    char folder[FOLDER_PATH_BYTES], path[FOLDER_PATH_BYTES + 16], why[LIMIT_SENTENCE_BYTES];
    bool unclean;
    folder_make (folder);
    snprintf (path, sizeof path, "%s/none", folder);
    cr_assert_eq (unclean_stop_begin (path, DURABILITY_BATCH, &unclean, why), -1);
    cr_assert_not_null (strstr (why, path), "%s", why);
    folder_remove (folder);
}
