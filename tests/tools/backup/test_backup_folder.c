/*  test_backup_folder.c - seeded rounds over two weeks, with gaps, diffs and thinning. Each moment
 *  that the folder offers must show exactly the keys of its round. Damage and other histories must
 *  cost nothing else. */
#include <criterion/criterion.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/rng.h"
#include "messages/minmax.h"
#include "tools/backup/folder/backup_chain.h"
#include "tools/backup/folder/backup_history.h"
#include "tools/backup/folder/backup_salvage.h"
#include "tools/backup/folder/backup_upkeep.h"
#include "tools/backup/folder/backup_writer.h"
#include "tools/backup/folder/thinning.h"

#define KEYS 6u
#define ROUNDS 160u
constexpr uint64_t HOUR_MS = 3'600'000;
constexpr uint64_t KEEP_MS = 72 * HOUR_MS;

typedef struct {
    uint8_t values[KEYS]; /* 0: deleted. Even keys have a large field besides, and get diffs. */
    uint64_t read_ms;     /* Its last write may be of this time. */
    bool whole, resumed;
} round_t;

static char s_path[512];
static backup_writer_t s_writer = {.path = s_path, .cluster_id = "first", .diffs = true};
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

static void s_delete (const backup_folder_t *folder, const backup_file_t *file)
{
    char *path = backup_folder_path (folder, file);
    cr_assert_eq (unlink (path), 0);
    free (path);
}

static void s_end (void)
{
    backup_folder_t folder;
    backup_folder_open (&folder, s_path);
    for (size_t i = 0; i < folder.all_count; i++)
        s_delete (&folder, &folder.all[i]);
    backup_folder_close (&folder);
    backup_writer_clear (&s_writer);
    rmdir (s_path);
}

static void s_add (uint8_t key, uint8_t value)
{
    static const uint8_t large[1000];
    sibling_t versions[] = {
        {.dot = {1, s_now_ms}, .value = bytes_view (&value, 1)},
        {.dot = {2, 1}, .field = bytes_text ("f"), .value = bytes_view (large, sizeof large)}};
    dot_t dots[] = {versions[0].dot, versions[1].dot};
    const object_t object = {.context.vv = {.items = dots, .count = 2},
                             .siblings = {.items = versions, .count = value ? 2u - key % 2 : 0}};
    cr_assert_eq (backup_writer_add (&s_writer, bytes_view (&key, 1), &object), 0);
}

static void s_thin (bool urgent)
{
    thinning_t thinning = {s_path,   s_writer.history, KEEP_MS,
                           s_now_ms, .urgent = urgent, .weighed_ms = 1};
    cr_assert_eq (thinning_run (&thinning), 0, "%s", thinning.why);
}

/*  Goes on as a follower does after its start. */
static int s_resume (void)
{
    backup_folder_t folder;
    key_table_t table = {0};
    backup_folder_open (&folder, s_path);
    backup_history_select_own (&folder, s_writer.cluster_id);
    int rc = backup_writer_resume (&s_writer, &folder, &table);
    key_table_clear (&table);
    backup_folder_close (&folder);
    return rc;
}

static void s_write_round (bool whole, bool resumed)
{
    cr_assert_eq (backup_writer_begin_round (&s_writer, s_now_ms), 0, "%s", s_writer.why);
    round_t *round = &s_rounds[s_writer.rounds.last];
    *round = round[-1];
    for (uint8_t key = 0; key < KEYS; key++) {
        bool changes = rng_below (&s_rng, 4) == 0;
        if (changes)
            round->values[key] = (uint8_t) rng_below (&s_rng, 4);
        if (changes || s_writer.rounds.first == 1)
            s_add (key, round->values[key]);
    }
    round->read_ms = s_now_ms += 1000;
    round->whole = whole;
    round->resumed = resumed;
    cr_assert_eq (backup_writer_end_round (&s_writer, whole, resumed ? 0 : KEEP_MS, s_now_ms), 0);
}

static int s_take (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    int *value = (int *) argument + *key.data;
    cr_assert (state.size == 0 || object->siblings.count == 2u - *key.data % 2);
    if (*value < 0)
        *value = state.size > 0 ? *object->siblings.items[0].value.data : 0;
    return 0;
}

static void s_check_keys (backup_folder_t *folder, backup_file_t *file, const round_t *round)
{
    int values[KEYS] = {-1, -1, -1, -1, -1, -1};
    cr_assert_not_null (file, "%s", folder->why);
    cr_assert_eq (backup_chain_read (folder, file, s_take, values), 0, "%s", folder->why);
    for (size_t key = 0; key < KEYS; key++)
        cr_assert_eq (MAX_OF (values[key], 0), round->values[key]);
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
    s_check_keys (folder, file, found);
}

Test (backup_folder, each_moment_survives_thinning_or_is_refused)
{
    static const uint64_t pauses_ms[] = {5000, 5000, 5000, 20000, 600000, 12 * HOUR_MS};
    backup_folder_t folder;
    s_begin ();
    for (size_t count = 1; count <= ROUNDS; count++) {
        s_now_ms += pauses_ms[rng_below (&s_rng, 6)];
        bool whole = rng_below (&s_rng, 12) > 0;
        bool resumed = rng_below (&s_rng, 12) == 0;
        cr_assert (!resumed || s_resume () == 0);
        s_write_round (whole, resumed);
        s_thin (count % 50 == 0);
        backup_folder_open (&folder, s_path);
        for (size_t number = 0; number < count && count % 16 == 0; number++)
            s_check (&folder, number);
        cr_assert (count < ROUNDS || folder.count < ROUNDS / 3, "%zu files", folder.count);
        cr_assert_gt (folder.files[0].rounds.ended + 3 * KEEP_MS, s_now_ms);
        backup_folder_close (&folder);
    }
    s_end ();
}

Test (backup_folder, a_copy_keeps_more_than_its_follower)
{
    static const uint64_t pauses_ms[] = {5000, 20000, 600000, 6 * HOUR_MS};
    backup_folder_t folder;
    s_begin ();
    for (size_t count = 1; count <= ROUNDS / 2; count++) {
        s_now_ms += pauses_ms[rng_below (&s_rng, 4)];
        s_write_round (true, false);
        backup_folder_open (&folder, s_path); /* Its lock keeps the follower from deleting. */
        thinning_t follower = {s_path, s_writer.history, .keep_ms = 1, .now_ms = s_now_ms};
        cr_assert (count % 3 > 0 || thinning_run (&follower) == 0, "%s", follower.why);
        backup_folder_close (&folder);
        s_thin (true);
        backup_folder_open (&folder, s_path);
        for (size_t number = 1; number < count && count % 8 == 0; number++)
            s_check (&folder, number);
        cr_assert_gt (folder.files[0].rounds.ended + 2 * KEEP_MS, s_now_ms);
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
    cr_assert_eq (backup_writer_resume (&s_writer, &folder, &table), 0);
    cr_assert_eq (table.count, live);
    cr_assert_leq (table.capacity, 4 * table.used);
    key_table_clear (&table);
    backup_folder_close (&folder);
    s_end ();
}

/*  Writes a round of 40 keys, which replace those of the round before if they `churn`. */
static void s_write_visits (uint32_t round, bool churn)
{
    s_now_ms += 3 * HOUR_MS;
    cr_assert_eq (backup_writer_begin_round (&s_writer, s_now_ms), 0);
    for (uint32_t i = churn ? 0 : 40; i < (churn || round < 3 ? 80 : 41); i++)
        s_add_numbered (round * 40 + i, i >= 40);
    cr_assert_eq (backup_writer_end_round (&s_writer, true, KEEP_MS, s_now_ms), 0);
    s_thin (false);
}

Test (backup_folder, a_store_that_only_grows_is_not_copied_daily)
{
    backup_folder_t folder;
    s_begin ();
    for (uint32_t round = 1; round <= 40; round++)
        s_write_visits (round, false);
    backup_folder_open (&folder, s_path);
    for (size_t i = 1; i < folder.count; i++)
        cr_assert_gt (folder.files[i].rounds.first, 1);
    backup_folder_close (&folder);
    s_end ();
}

Test (backup_folder, each_moment_reads_a_day_of_keys_that_come_and_go)
{
    backup_folder_t folder;
    s_begin ();
    for (uint32_t round = 1; round <= 60; round++)
        s_write_visits (round, true);
    backup_folder_open (&folder, s_path);
    for (uint64_t age_ms = 1; age_ms < KEEP_MS; age_ms += 3 * HOUR_MS) {
        size_t length = 0;
        for (backup_file_t *file = backup_folder_find (&folder, s_now_ms - age_ms); file;
             file = file->parent)
            length++;
        cr_assert (length >= 1 && length <= 9, "%zu files", length);
    }
    cr_assert_gt (folder.files[0].rounds.ended + KEEP_MS + 27 * HOUR_MS, s_now_ms);
    cr_assert_eq (backup_salvage_verify (&folder), 0);
    backup_file_t *old = backup_folder_find (&folder, s_now_ms - 48 * HOUR_MS - 1);
    old = old->parent && old->parent->parent ? old->parent : backup_folder_next (&folder, old);
    char *path = backup_folder_path (&folder, old);
    backup_folder_close (&folder);
    FILE *stream = fopen (path, "r+");
    cr_assert (stream && fputc (0, stream) == 0 && fclose (stream) == 0);
    backup_upkeep_t upkeep = {.keep_ms = KEEP_MS,
                              .thinning = {.path = s_path, .history = s_writer.history},
                              .thinning_due_ms = UINT64_MAX};
    for (int again = 0; again < 2; again++) { /* The scrub reads the days before, and tells once. */
        upkeep.scrub_due_ms = 1;
        upkeep.running = false;
        upkeep.damaged = false;
        backup_upkeep_step (&upkeep, &s_writer, s_now_ms, 0);
        cr_assert (upkeep.running && pthread_join (upkeep.thread, NULL) == 0);
        cr_assert (upkeep.damaged == !again && !upkeep.broken);
    }
    cr_assert_eq (unlink (path), 0);
    backup_folder_open (&folder, s_path);
    cr_assert_eq (backup_salvage_verify (&folder), 1);
    backup_folder_close (&folder);
    free (path);
    s_end ();
}

/*  Does what `rsync --ignore-existing` does. `sent` has the names that were ever shipped. */
static void s_ship (const char *copy, key_table_t *sent)
{
    backup_folder_t folder;
    backup_folder_open (&folder, s_path);
    for (size_t i = 0; i < folder.count; i++) {
        char *from = backup_folder_path (&folder, &folder.files[i]), to[sizeof s_path + 100];
        const char *name = strrchr (from, '/');
        snprintf (to, sizeof to, "%s%s", copy, name);
        if (link (from, to) == 0)
            cr_assert_null (key_table_find (sent, bytes_text (name)), "%s is sent again", name);
        key_table_add (sent, bytes_text (name));
        free (from);
    }
    backup_folder_close (&folder);
}

Test (backup_folder, what_a_copy_has_deleted_is_not_shipped_again)
{
    static const uint64_t pauses_ms[] = {5000, 20000, 600000, HOUR_MS, 12 * HOUR_MS};
    char copy[sizeof s_path];
    key_table_t sent = {0};
    backup_folder_t folder;
    s_begin ();
    memcpy (copy, s_path, sizeof copy);
    s_begin ();
    for (size_t count = 1; count <= ROUNDS; count++) {
        s_now_ms += pauses_ms[rng_below (&s_rng, 5)];
        s_write_round (true, false);
        s_thin (false);
        s_ship (copy, &sent);
        thinning_t thinning = {copy, s_writer.history, KEEP_MS, s_now_ms, .is_copy = true};
        cr_assert_eq (thinning_run (&thinning), 0, "%s", thinning.why);
    }
    s_end ();
    memcpy (s_path, copy, sizeof copy);
    backup_folder_open (&folder, s_path);
    for (size_t number = 1; number < ROUNDS; number++)
        s_check (&folder, number);
    cr_assert_lt (folder.count, ROUNDS / 3);
    backup_folder_close (&folder);
    key_table_clear (&sent);
    s_end ();
}

static int s_count_states (void *argument, round_record_t record)
{
    *(size_t *) argument += !record.is_diff;
    return 0;
}

Test (backup_folder, a_queue_is_stored_in_full_from_time_to_time)
{
    enum { MEMBERS = 4000, STEP = 1000, STEPS = 25 };
    static uint32_t names[MEMBERS];
    static sibling_t members[MEMBERS];
    s_begin ();
    for (uint32_t first = 1; first < STEPS * STEP; first += STEP) {
        for (uint32_t i = 0; i < MEMBERS; i++) {
            names[i] = first + i;
            members[i] =
                (sibling_t){.dot = {1, names[i]}, .field = bytes_view (&names[i], sizeof *names)};
        }
        const object_t queue = {.context.vv = {.items = &members[MEMBERS - 1].dot, .count = 1},
                                .siblings = {.items = members, .count = MEMBERS}};
        cr_assert_eq (backup_writer_begin_round (&s_writer, s_now_ms), 0);
        cr_assert_eq (backup_writer_add (&s_writer, bytes_text ("queue"), &queue), 0);
        cr_assert_eq (backup_writer_end_round (&s_writer, true, KEEP_MS, s_now_ms), 0);
    }
    backup_folder_t folder;
    size_t states = 0;
    backup_folder_open (&folder, s_path);
    for (backup_file_t *file = folder.tip; file; file = file->parent)
        cr_assert_eq (backup_folder_scan (&folder, file, s_count_states, &states), 0);
    cr_assert_eq (states, 1 + (STEPS - 1) / (LIMIT_FIELDS_COUNT / STEP + 1));
    cr_assert_eq (backup_chain_read (&folder, folder.tip, NULL, NULL), 0, "%s", folder.why);
    backup_folder_close (&folder);
    s_end ();
}

static char *s_file_path (size_t index)
{
    backup_folder_t folder;
    backup_folder_open (&folder, s_path);
    char *path = backup_folder_path (&folder, &folder.files[index]);
    backup_folder_close (&folder);
    return path;
}

/*  Returns true if the end can be restored. The first round always can. */
static bool s_is_intact (void)
{
    backup_folder_t folder;
    backup_folder_open (&folder, s_path);
    backup_file_t *end = backup_folder_find (&folder, UINT64_MAX);
    bool intact = end && backup_chain_read (&folder, end, NULL, NULL) == 0;
    cr_assert_eq (backup_folder_before (&folder, UINT64_MAX)->rounds.last, intact ? 3 : 1);
    backup_folder_close (&folder);
    return intact;
}

Test (backup_folder, each_wrong_byte_and_a_short_or_missing_file_are_found)
{
    s_begin ();
    for (int i = 0; i < 3; i++)
        s_write_round (true, false);
    char *path = s_file_path (1);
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

static int s_count (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    (void) key;
    (void) object;
    *(size_t *) argument += state.size > 0;
    return 0;
}

Test (backup_folder, a_wrong_byte_costs_one_chunk)
{
    s_begin ();
    for (uint32_t round = 0; round < 3; round++) {
        cr_assert_eq (backup_writer_begin_round (&s_writer, s_now_ms), 0);
        for (uint32_t i = 0; i < 50; i++)
            s_add_numbered (round * 50 + i, true);
        cr_assert_eq (backup_writer_end_round (&s_writer, true, KEEP_MS, s_now_ms), 0);
    }
    for (size_t index = 0; index < 3; index++) {
        char *path = s_file_path (index);
        FILE *file = fopen (path, "r+");
        uint8_t byte;
        for (off_t at = 0; pread (fileno (file), &byte, 1, at) == 1; at += 3) {
            backup_folder_t folder;
            json_t *report = json_object ();
            size_t count = 0;
            cr_assert_eq (pwrite (fileno (file), &(uint8_t){byte ^ 16}, 1, at), 1);
            backup_folder_open (&folder, s_path);
            backup_file_t *end = backup_salvage_find (&folder, UINT64_MAX, report);
            cr_assert (end && backup_chain_read (&folder, end, s_count, &count) == 0);
            cr_assert_eq (json_array_size (json_object_get (report, "missing")), 1);
            cr_assert (count >= 150 - 16 && count + folder.files[index].lost_records == 150);
            cr_assert_eq (pwrite (fileno (file), &byte, 1, at), 1);
            backup_folder_close (&folder);
            json_decref (report);
        }
        fclose (file);
        free (path);
    }
    s_end ();
}

/*  Checks the round that ends a history, and returns the number of its files. */
static size_t s_check_end (uint64_t history, const round_t *round)
{
    backup_folder_t folder;
    backup_folder_open (&folder, s_path);
    backup_folder_select_id (&folder, history);
    s_check_keys (&folder, backup_folder_find (&folder, UINT64_MAX), round);
    size_t count = folder.count;
    backup_folder_close (&folder);
    return count;
}

static void s_write_rounds (size_t count)
{
    while (count-- > 0)
        s_write_round (true, false);
}

Test (backup_folder, a_new_copy_follows_damage_and_outlasts_the_old_files)
{
    backup_folder_t folder;
    s_begin ();
    s_write_rounds (6);
    backup_folder_open (&folder, s_path);
    s_delete (&folder, &folder.files[3]);
    backup_folder_close (&folder);
    cr_assert_eq (s_resume (), -1);
    s_write_round (false, true);
    backup_folder_open (&folder, s_path);
    cr_assert (!backup_folder_find (&folder, UINT64_MAX) && folder.broken, "The copy is partial.");
    backup_folder_close (&folder);
    s_write_rounds (3);
    for (int hours = 0; hours < 2; hours++) {
        s_now_ms += 2 * HOUR_MS;
        s_thin (false);
    }
    backup_folder_open (&folder, s_path);
    s_check_keys (&folder, backup_folder_find (&folder, s_rounds[3].read_ms + 1), &s_rounds[3]);
    cr_assert (!backup_folder_find (&folder, s_rounds[6].read_ms) && folder.broken);
    backup_folder_close (&folder);
    s_now_ms += KEEP_MS;
    s_thin (true);
    cr_assert_eq (s_check_end (s_writer.history, &s_rounds[10]), 1);
    s_end ();
}

Test (backup_folder, a_scrub_reads_the_sources_of_a_damaged_merge)
{
    backup_folder_t folder;
    s_begin ();
    s_write_rounds (6);
    s_now_ms += 2 * KEEP_MS;
    s_thin (false);
    backup_folder_open (&folder, s_path);
    cr_assert (folder.count > 6 && folder.tip->rounds.first == 1);
    for (backup_file_t *file = folder.files; file <= folder.tip; file++) {
        char *path = backup_folder_path (&folder, file);
        FILE *stream = fopen (path, "r+");
        cr_assert (stream && (file->rounds.first > 1 || fputc (0, stream) == 0));
        fclose (stream);
        free (path);
    }
    backup_folder_close (&folder);
    backup_upkeep_t upkeep = {.keep_ms = KEEP_MS,
                              .thinning = {.path = s_path, .history = s_writer.history},
                              .scrub_due_ms = 1,
                              .thinning_due_ms = UINT64_MAX};
    backup_upkeep_step (&upkeep, &s_writer, s_now_ms, 0);
    cr_assert (upkeep.running && pthread_join (upkeep.thread, NULL) == 0);
    cr_assert (upkeep.damaged && upkeep.broken);
    s_end ();
}

Test (backup_folder, a_new_history_leaves_the_old_one_alone)
{
    backup_folder_t folder;
    json_t *report = json_object ();
    s_begin ();
    s_write_rounds (4);
    const round_t old = s_rounds[4];
    uint64_t history = s_writer.history;
    memcpy (s_writer.cluster_id, "other", sizeof "other");
    cr_assert_eq (s_resume (), 0);
    s_write_rounds (4);
    s_now_ms += 3 * KEEP_MS;
    s_thin (true);
    cr_assert_eq (s_check_end (history, &old), 4);
    cr_assert_eq (s_check_end (s_writer.history, &s_rounds[4]), 1);
    backup_folder_open (&folder, s_path);
    cr_assert (backup_history_choose (&folder, NULL, old.read_ms, report));
    cr_assert_eq (folder.history, history);
    cr_assert_not (backup_history_choose (&folder, NULL, UINT64_MAX, report));
    cr_assert_eq (json_array_size (json_object_get (report, "histories")), 2);
    backup_folder_close (&folder);
    json_decref (report);
    s_end ();
}

Test (backup_folder, a_follower_on_an_older_copy_leaves_the_later_rounds_alone)
{
    backup_folder_t folder;
    s_begin ();
    s_write_rounds (2);
    const backup_rounds_t fork = s_writer.rounds;
    s_write_rounds (4);
    const round_t lost = s_rounds[6];
    backup_writer_discard (&s_writer);
    s_writer.rounds = fork;
    s_now_ms += HOUR_MS;
    s_write_round (true, true);
    s_write_rounds (2);
    s_now_ms += 2 * HOUR_MS;
    s_thin (true);
    s_check_end (s_writer.history, &s_rounds[5]);
    backup_folder_open (&folder, s_path);
    s_check_keys (&folder, backup_folder_find (&folder, lost.read_ms + 1), &lost);
    backup_folder_close (&folder);
    s_end ();
}
