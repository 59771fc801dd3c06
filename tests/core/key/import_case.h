/*  import_case.h - runs tables of imports, whose results backups.md (The merge rules) gives. */
#ifndef CARTWHEEL_TESTS_IMPORT_CASE_H
#define CARTWHEEL_TESTS_IMPORT_CASE_H

#include <criterion/criterion.h>
#include <string.h>

#include "core/key/import_plan.h"
#include "history.h"

constexpr uint64_t IMPORT_MS = 1'000; /* when the import runs */

enum {
    MERGE = 1,      /* the import has no `revive` */
    LATEST = 2,     /* both clusters have last-write-wins */
    NEWER = 4,      /* the plan must say that the cluster has replaced something */
    DELETES = 8,    /* the plan must say that the file deletes the key */
    SAME_NODE = 16, /* the cluster goes on as the actor of the common writes */
};

/*  The writes are in the words of history.h. A key has at most 3 siblings of 64 bytes. */
typedef struct {
    const char *common;  /* both sides have these writes, from 100 ms on */
    const char *filed;   /* only the file has these, from 200 ms on */
    const char *present; /* only the cluster has these, from 300 ms on */
    unsigned flags;
    const char *shown; /* what a reader sees after the import */
    uint64_t gained;
    const char *loss; /* a part of the only loss's sentence, or NULL */
} import_case_t;

static void s_import_case (const import_case_t *row, size_t number)
{
    char text[HISTORY_TEXT_BYTES];
    history_t common = {.actor = 1, .wall_ms = 100, .latest = row->flags & LATEST};
    history_write (&common, row->common);
    history_t filed = history_fork (&common, 2, 200);
    history_t present = history_fork (&common, row->flags & SAME_NODE ? common.actor : 3, 300);
    history_write (&filed, row->filed);
    history_write (&present, row->present);
    import_rules_t rules = {.revive = !(row->flags & MERGE),
                            .wall_ms = IMPORT_MS,
                            .limits = {.value_bytes = 64, .siblings_count = 3}};
    for (int again = 0; again < 2; again++) { /* A second import changes nothing. */
        import_plan_t plan;
        cr_assert_eq (import_plan_make (filed.state, NULL, present.state, rules, &plan), 0);
        unsigned said = (plan.newer ? NEWER : 0) | (plan.deletes ? DELETES : 0);
        bool lost = row->loss ? plan.losses_count == 1 && strstr (plan.losses[0].why, row->loss)
                              : plan.losses_count == 0;
        bool told = again ? plan.gained == 0
                          : plan.gained == row->gained && said == (row->flags & (NEWER | DELETES));
        history_restore (&present, &plan.parts);
        history_show (&present, IMPORT_MS, text);
        cr_assert (lost && told && strcmp (text, row->shown) == 0,
                   "row %zu (%s | %s | %s), import %d: shows '%s', gained %d, said %u, %zu losses",
                   number, row->common, row->filed, row->present, again + 1, text,
                   (int) plan.gained, said, plan.losses_count);
        import_plan_clear (&plan);
    }
    bytes_clear (&present.state);
    bytes_clear (&filed.state);
    bytes_clear (&common.state);
}

#define IMPORT_CASES(rows)                                      \
    for (size_t i = 0; i < sizeof (rows) / sizeof *(rows); i++) \
    s_import_case (&(rows)[i], i)

#endif
