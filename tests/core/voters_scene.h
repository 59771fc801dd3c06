/*  voters_scene.h - one partition in up to three regions, drawn as text. */
#ifndef CARTWHEEL_TESTS_VOTERS_SCENE_H
#define CARTWHEEL_TESTS_VOTERS_SCENE_H

#include "drive.h"

#include "core/vote_rule.h"

enum { EU = 0007, US = 0070, AP = 0700 }; /* the slots of each region */

typedef struct {
    slot_t rows[LIMIT_N];
    member_t members[LIMIT_N];
    partition_view_t view;
} scene_t;

static inline bytes_t scene_name (unsigned slots)
{
    return bytes_text (slots & EU ? "eu" : slots & US ? "us" : "ap");
}

static inline uint32_t scene_id (unsigned slots)
{
    return region_id (scene_name (slots));
}

/*  `picture` has a letter for each slot: open and ready (o), in rebuild (r), opening (+), closing
 *  (-), vacant because its owner is removed (v), or closed (.). */
static inline void scene_draw (scene_t *self, const char *picture)
{
    *self = (scene_t) {.view = {self->rows, LIMIT_N, self->members, LIMIT_N}};
    for (uint8_t slot = 0; slot < LIMIT_N; slot++) {
        char letter = picture[slot];
        bool owned = letter != 'v' && letter != '.';
        self->rows[slot] = (slot_t) {.slot = slot,
                                     .version = 1,
                                     .owner = owned ? slot + 1u : 0,
                                     .phase = letter == 'r' || letter == '+' ? SLOT_REBUILD : 0,
                                     .stage = letter == '+'   ? STAGE_OPENING
                                              : letter == '-' ? STAGE_CLOSING
                                              : letter == '.' ? STAGE_CLOSED
                                                              : STAGE_OPEN,
                                     .region = scene_id (1u << slot)};
        self->members[slot] = (member_t) {.node = slot + 1u,
                                          .state = owned ? MEMBER_UP : MEMBER_REMOVED,
                                          .region = scene_name (1u << slot)};
    }
}

/*  Returns a record with the regions of these slots as voters: one, or all. */
static inline voters_t scene_record (uint32_t term, unsigned voters)
{
    if (voters != (EU | US | AP))
        return (voters_t) {term, {term != 0 ? scene_id (voters) : 0}};
    voters_t all = {term, {0}};
    for (unsigned one = EU; one <= AP; one <<= 3)
        all.regions[(scene_id (one) > scene_id (EU)) + (scene_id (one) > scene_id (US)) +
                    (scene_id (one) > scene_id (AP))] = scene_id (one);
    return all;
}

#endif
