/*  test_assignment.c - the first slot that one assignee may take from another, compared with a scan
 *  of all slots while their assignees change.
 */
#include <criterion/criterion.h>

#include "core/assignment.h"
#include "core/rng.h"

#define PARTITIONS 32u
#define N 3u
#define ASSIGNEES 9u
#define GIVES 2000u

/*  By the definition alone. */
static size_t s_first (const assignment_t *assignment, uint32_t who, uint32_t assignee)
{
    size_t place = 0;
    while (place < assignment_places (assignment) &&
           !(assignment->owners[place] == assignee &&
             assignment_may (assignment, (uint32_t) (place / N), who, assignee)))
        place++;
    return place;
}

Test (assignment, what_is_kept_is_what_a_look_through_all_finds)
{
    assignment_t assignment;
    rng_t rng;
    rng_seed (&rng, 7);
    assignment_init (&assignment, PARTITIONS, N, ASSIGNEES);
    for (uint32_t i = 0; i < ASSIGNEES; i++)
        assignment.zones[i] = i % 4;
    assignment.zone_max = 1;
    for (unsigned i = 0; i < GIVES; i++) {
        size_t place = rng_below (&rng, PARTITIONS * N);
        uint32_t to = (uint32_t) rng_below (&rng, ASSIGNEES + 1);
        to = to == ASSIGNEES ? ASSIGNMENT_NOBODY : to;
        if (to == ASSIGNMENT_NOBODY ||
            assignment_may (&assignment, (uint32_t) (place / N), to, assignment.owners[place]))
            assignment_give (&assignment, place, to);
        uint32_t who = (uint32_t) rng_below (&rng, ASSIGNEES);
        uint32_t assignee = (who + 1 + (uint32_t) rng_below (&rng, ASSIGNEES - 1)) % ASSIGNEES;
        cr_assert_eq (assignment_first (&assignment, who, assignee),
                      s_first (&assignment, who, assignee));
        if (i % 500 == 499) {
            assignment.zone_max = 1 + i % 2;
            assignment_forget (&assignment);
        }
    }
    assignment_clear (&assignment);
}
