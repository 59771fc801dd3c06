/*  test_backup_folder.c - seeded rounds over two weeks, with gaps and thinning. Each moment that
 *  the folder offers must show exactly the keys of its round. */
#include <criterion/criterion.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/rng.h"
#include "tools/backup/backup_folder.h"
#include "tools/backup/backup_writer.h"
#include "tools/backup/thinning.h"

#define KEYS 6u
#define ROUNDS 160u
#define HOUR_MS UINT64_C (3600000)
#define KEEP_MS (72 * HOUR_MS)

typedef struct {
    uint8_t values[KEYS]; /* 0: deleted */
    uint64_t read_ms;     /* Its last write may be of this time. */
    bool whole, resumed;
} round_t;

static char s_path[512];
static backup_writer_t s_writer = {.path = s_path};
static round_t s_rounds[ROUNDS + 1];
static uint64_t s_now_ms = 1000 * HOUR_MS;
static rng_t s_rng;

static void s_begin (void)
{
    const char *folder = getenv ("TMPDIR");
    snprintf (s_path, sizeof s_path, "%s/cartwheel-backup-XXXXXX", folder ? folder : "/tmp");
    cr_assert_not_null (mkdtemp (s_path));
    rng_seed (&s_rng, 1);
}

static void s_end (void)
{
    backup_folder_t folder;
    backup_folder_open (&folder, s_path);
    for (size_t i = 0; i < folder.count; i++) {
        char *path = backup_folder_path (s_path, &folder.files[i].rounds);
        unlink (path);
        free (path);
    }
    backup_folder_close (&folder);
    rmdir (s_path);
}

static void s_write_round (bool whole, bool resumed)
{
    cr_assert_eq (backup_writer_begin_round (&s_writer, s_now_ms), 0, "%s", s_writer.why);
    round_t *round = &s_rounds[s_writer.rounds.last];
    *round = round[-1];
    for (uint8_t key = 0; key < KEYS; key++) {
        if (rng_below (&s_rng, 4) > 0)
            continue;
        round->values[key] = (uint8_t) rng_below (&s_rng, 4);
        sibling_t value = {.dot = {s_now_ms, 1}, .value = bytes_view (&round->values[key], 1)};
        const object_t object = {.context.vv = {.items = &value.dot, .count = 1},
                                 .siblings = {.items = &value, .count = round->values[key] > 0}};
        cr_assert_eq (backup_writer_add (&s_writer, bytes_view (&key, 1), &object), 0);
    }
    round->read_ms = s_now_ms += 1000;
    round->whole = whole;
    round->resumed = resumed;
    cr_assert_eq (backup_writer_end_round (&s_writer, whole, resumed ? 0 : KEEP_MS, s_now_ms), 0);
}

static int s_take (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    int *value = (int *) argument + *key.data;
    if (*value < 0)
        *value = state.size > 0 ? *object->siblings.items[0].value.data : 0;
    return 0;
}

/*  Restores the last ms before the round after `number` has ended. */
static void s_check (backup_folder_t *folder, size_t number)
{
    const round_t *round = &s_rounds[number];
    uint64_t time_ms = round[1].read_ms, age_ms = s_now_ms - time_ms;
    bool covered = round->whole && round[1].whole && !round[1].resumed;
    backup_file_t *file = backup_folder_find (folder, time_ms);
    cr_assert (file ? covered : !covered || age_ms > KEEP_MS, "round %zu", number);
    if (!file)
        return;
    const round_t *found = &s_rounds[file->rounds.last];
    uint64_t period_ms = age_ms < HOUR_MS ? 0 : age_ms < 48 * HOUR_MS ? 60000 : HOUR_MS;
    cr_assert (found <= round && found[1].read_ms + period_ms >= time_ms, "round %zu", number);
    int values[KEYS] = {-1, -1, -1, -1, -1, -1};
    cr_assert_eq (backup_folder_read (folder, file, 1, s_take, values), 0);
    for (size_t key = 0; key < KEYS; key++)
        cr_assert_eq (values[key] < 0 ? 0 : values[key], found->values[key], "round %zu", number);
}

Test (backup_folder, each_moment_survives_thinning_or_is_refused)
{
    static const uint64_t pauses_ms[] = {5000, 5000, 5000, 20000, 600000, 12 * HOUR_MS};
    static const atomic_bool stop;
    char why[LIMIT_SENTENCE_BYTES];
    backup_folder_t folder;
    s_begin ();
    for (size_t count = 1; count <= ROUNDS; count++) {
        s_now_ms += pauses_ms[rng_below (&s_rng, 6)];
        bool whole = rng_below (&s_rng, 12) > 0;
        s_write_round (whole, rng_below (&s_rng, 12) == 0);
        cr_assert_eq (thinning_run (s_path, KEEP_MS, s_now_ms, &stop, why), 0, "%s", why);
        backup_folder_open (&folder, s_path);
        for (size_t number = 0; number < count && count % 16 == 0; number++)
            s_check (&folder, number);
        cr_assert (count < ROUNDS || folder.count < ROUNDS / 3, "%zu files", folder.count);
        cr_assert_gt (folder.files[0].rounds.ended + 3 * KEEP_MS, s_now_ms);
        backup_folder_close (&folder);
    }
    s_end ();
}

static void s_add_numbered (uint32_t number, bool live)
{
    sibling_t value = {.dot = {1, 1}};
    const object_t object = {.context.vv = {.items = &value.dot, .count = 1},
                             .siblings = {.items = &value, .count = live}};
    cr_assert_eq (backup_writer_add (&s_writer, bytes_view (&number, sizeof number), &object), 0);
}

Test (backup_folder, deleted_keys_take_no_memory)
{
    const uint32_t live = 100;
    s_begin ();
    for (uint32_t round = 1; round <= 50; round++) {
        cr_assert_eq (backup_writer_begin_round (&s_writer, s_now_ms), 0);
        for (uint32_t i = 0; i < 2 * live; i++)
            s_add_numbered (round * live + i, i >= live);
        cr_assert_eq (backup_writer_end_round (&s_writer, true, KEEP_MS, s_now_ms), 0);
    }
    backup_folder_t folder;
    key_table_t table = {0};
    backup_folder_open (&folder, s_path);
    cr_assert_eq (backup_folder_load (&folder, &table), 0);
    cr_assert_eq (table.count, live);
    cr_assert_leq (table.capacity, 4 * table.used);
    key_table_clear (&table);
    backup_folder_close (&folder);
    s_end ();
}

/*  Returns true if the end can be restored. The first round always can. */
static bool s_is_intact (void)
{
    backup_folder_t folder;
    backup_folder_open (&folder, s_path);
    backup_file_t *end = backup_folder_find (&folder, UINT64_MAX);
    bool intact = end && backup_folder_read (&folder, end, 1, NULL, NULL) == 0;
    cr_assert_eq (backup_folder_before (&folder, UINT64_MAX)->rounds.last, intact ? 3 : 1);
    backup_folder_close (&folder);
    return intact;
}

Test (backup_folder, each_wrong_byte_and_a_short_or_missing_file_are_found)
{
    s_begin ();
    for (int i = 0; i < 3; i++)
        s_write_round (true, false);
    char *path = backup_folder_path (s_path, &(backup_rounds_t){.first = 2, .last = 2});
    FILE *file = fopen (path, "r+");
    off_t size = 0;
    for (uint8_t byte; pread (fileno (file), &byte, 1, size) == 1; size++)
        for (int again = 0; again < 2; again++) {
            byte ^= 1;
            cr_assert_eq (pwrite (fileno (file), &byte, 1, size), 1);
            cr_assert_eq (s_is_intact (), again);
        }
    while (size-- > 0)
        cr_assert (truncate (path, size) == 0 && !s_is_intact ());
    cr_assert (unlink (path) == 0 && !s_is_intact ());
    fclose (file);
    free (path);
    s_end ();
}
