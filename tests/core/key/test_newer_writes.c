/*  test_newer_writes.c - what a restore leaves of a client's writes, in the words of history.h. */
#include "core/key/contents.h"
#include "core/key/newer_writes.h"
#include "history.h"
#include "tests/tools/cases.h"

constexpr uint64_t BEGAN_MS = 300;
constexpr uint64_t SURVEYED_MS = 400;
constexpr uint64_t NOW_MS = 1'000;

static const import_rules_t s_rules = {.wall_ms = NOW_MS,
                                       .limits = {.value_bytes = 64, .siblings_count = 8}};

static object_t s_decode (const history_t *history)
{
    object_t object;
    if (object_decode (history->state, &object) != 0)
        abort ();
    return object;
}

static void s_expect (history_t *cluster, state_draft_parts_t *parts, const char *given,
                      const char *shown)
{
    char text[HISTORY_TEXT_BYTES];
    history_restore (cluster, parts);
    cases_note ("%s", history_show (cluster, NOW_MS, text));
    cases_expect (given, shown);
}

typedef struct {
    const char *saved, *before, *after; /* the writes of the backup; until the survey; after it */
    const char *shown;
} row_t;

static void s_restore (const row_t *row, bool latest)
{
    history_t backup = {.actor = 1, .wall_ms = 100, .latest = latest};
    history_write (&backup, row->saved);
    history_t survey = history_fork (&backup, 1, 200);
    history_write (&survey, row->before);
    history_t cluster = history_fork (&survey, 1, 500);
    history_write (&cluster, row->after);
    object_t objects[5] = {s_decode (&backup), s_decode (&survey), s_decode (&cluster)};
    const newer_writes_t writes = {&objects[1], &objects[2], BEGAN_MS, SURVEYED_MS, NOW_MS};
    bool spares = newer_writes_spare (&writes, &objects[0], &objects[3], &objects[4]);
    const object_t *replaced = &objects[spares ? 3 : 2], *restored = &objects[spares ? 4 : 0];
    state_draft_parts_t parts = {0};
    if (contents_hash (replaced, NOW_MS) != contents_hash (restored, NOW_MS))
        contents_replace (replaced, restored, s_rules, &parts);
    EACH_ROW (object, objects)
        object_clear (object);
    s_expect (&cluster, &parts, row->after, row->shown);
    bytes_clear (&cluster.state);
    bytes_clear (&survey.state);
    bytes_clear (&backup.state);
}

Test (newer_writes, stay_through_a_restore)
{
    static const row_t rows[] = {
        {"=good", "=bad", "", "=good"},
        {"=good", "=bad", "=new", "=new"},
        {"=good", "=bad", "=bad", "=bad"},
        {"=good", "=bad", "-", ""},
        {"=good", "-", "=new", "=new"},
        {"=good", "-", "=new -", ""},
        {"=good", "t350 =new", "", "=new"},
        {"=good", "t900 =bad", "", "=good"}, /* by a clock that is ahead */
        {"=good", "=bad@600", "", "=good"},
        {"=good", "=bad", "t50 =new", "=new"}, /* by a clock that is behind */
        {"=good", "=bad", "@5000", "=good@5000"},
        {"=good", "=bad t350 @5000", "", "=good@5000"},
        {"a=x b=x", "a=y b=y c=y", "b=z", "a=x b=z"},
        {"a=x b=x", "a=y t350 b=z", "d=z", "a=x b=z d=z"},
        {"a=x", "-", "b=z", "a=x b=z"},
        {"a=x b=x", "-", "a=y -", ""},
        {"a=x b=x", "-", "a=y -a", "b=x"},
        {"a=x b=x", "- c=y -c", "a=y -a", "b=x"},
        {"a=x b=x", "- a=y -a", "", "a=x b=x"},
        {"a=x b=x", "-", "c=y -c ! c=y -", ""},
        {"#5", "- t350 #1", "#1", "#7"},
        {"#5", "#100", "#1", "#6"},
        {"#5", "-", "#1", "#6"},
        {"#5", "#100", "- #1", "#1"},
        {"#5", "#100 t350 #1", "#1", "#107"},
    };
    EACH_ROW (row, rows)
        s_restore (row, false);
    for (size_t i = 0; i < 9; i++)
        s_restore (&rows[i], true);
}

/*  `before` begins with "lost" for a new cluster, or else with "same". */
static void s_merge (const row_t *row, bool revives)
{
    history_t backup = {.actor = 1, .wall_ms = 100}, none = {0};
    import_rules_t rules = s_rules;
    rules.revive = revives;
    history_write (&backup, row->saved);
    history_t survey = history_fork (*row->before == 'l' ? &none : &backup, 2, 200);
    history_write (&survey, row->before + strlen ("lost"));
    history_t cluster = history_fork (&survey, 2, 500);
    history_write (&cluster, row->after);
    for (int again = 0; again < 2; again++) {
        object_t objects[4] = {s_decode (&backup), s_decode (&survey), s_decode (&cluster)};
        const newer_writes_t writes = {&objects[1], &objects[2], BEGAN_MS, SURVEYED_MS, NOW_MS};
        import_plan_t plan;
        newer_writes_exclude (&writes, &objects[0], revives, &objects[3]);
        bytes_t filed = object_encode (&objects[3]);
        EACH_ROW (object, objects)
            object_clear (object);
        import_plan_make (filed, NULL, cluster.state, rules, &plan);
        s_expect (&cluster, &plan.parts, row->after, row->shown);
        import_plan_clear (&plan);
        bytes_clear (&filed);
    }
    bytes_clear (&cluster.state);
    bytes_clear (&survey.state);
    bytes_clear (&backup.state);
}

Test (newer_writes, stay_through_a_merge)
{
    static const row_t rows[] = {
        {"=old", "lost", "", "=old"},
        {"=old", "lost", "=new", "=new"},
        {"a=x b=x", "lost", "b=y c=y", "a=x b=y c=y"},
        {"#5", "lost", "#1", "#6"},
        {"#5", "lost", "=new", "=new"},
        {"=old", "lost", "#1", "#1"},
        {"=1000 #5", "lost", "#1", "=1000 #6"},
        {"=1000", "same", "- #1", "#1"},
        {"=old", "same", "-", ""},
        {"=old", "same", "+new", "=new =old"},
        {"#5", "same", "#1", "#6"},
        {"=old", "lost", "=new -", ""},
        {"=old", "lost", "=new@600", ""},
        {"a=x b=x", "lost", "a=y -", ""},
        {"a=x b=x", "lost", "a=y -a", "b=x"},
        {"a=x b=x", "lost", "c=y -c", "a=x b=x"},
    };
    EACH_ROW (row, rows)
        s_merge (row, false);
}

Test (newer_writes, stay_through_a_revival_only_if_they_follow_the_survey)
{
    static const row_t rows[] = {
        {"=old", "lost =new -", "", "=old"},    {"=old", "lost =new -", "=new -", ""},
        {"=old", "same -", "", "=old"},         {"a=x b=x", "same - a=y", "-", ""},
        {"a=x b=x", "same - a=y", "-a", "b=x"}, {"a=x b=x", "lost a=y -a", "", "a=x b=x"},
    };
    EACH_ROW (row, rows)
        s_merge (row, true);
}
