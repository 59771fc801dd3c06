/*  test_rename_plan.c - a model of two gateways that rename a key, beside other writers.
 *
 *  It visits every order of their steps, with a time-out at any step, and with two steps that fail
 *  or get no answer. A gateway may die in any state, so each state must have all answered writes.
 */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "core/hash.h"
#include "messages/memory.h"
#include "tools/gateways/redis/rename_plan.h"

#define COMMANDS_COUNT 4u
#define FAULTS_COUNT 2u
#define STEPS_COUNT 9u /* of one rename; then it is late */
#define SEEN_COUNT (1u << 21)

enum { SOURCE, FIRST, SECOND, KEYS_COUNT };
typedef enum { NOTHING, RENAME, ADD, DELETE } kind_t;

/*  A key is a set with a bit for each write. */
typedef struct {
    uint8_t members, tag;
} state_t;

typedef struct {
    kind_t kind;
    int key; /* the target of a rename */
} command_t;

typedef struct {
    rename_plan_t plan;     /* Other commands use only RENAME_END. */
    state_t source, target; /* as read; the tag is that of the last step */
    unsigned steps;
} progress_t;

typedef struct {
    state_t keys[KEYS_COUNT];
    uint8_t owed; /* These writes to the source are answered, and no command may remove them. */
    uint8_t faults;
    progress_t of[COMMANDS_COUNT];
} world_t;

typedef struct {
    const char *name;
    command_t commands[COMMANDS_COUNT];
    bool serial; /* Known outcomes must be those of one Redis. */
} race_t;

typedef struct {
    const race_t *race;
    uint64_t *seen; /* hashes of worlds */
    size_t count, wins;
} search_t;

static const world_t s_start = {.keys = {{.members = 0x10}, {.members = 0x20}}, .owed = 0x10};

static void s_store (state_t *key, unsigned members)
{
    *key = (state_t){(uint8_t) members, (uint8_t) (key->tag + 1)};
}

/*  Carries out a command in one step. Returns false if a rename has no source. */
static bool s_apply (state_t *keys, const command_t *command, size_t i)
{
    state_t *key = &keys[command->key];
    if (command->kind == RENAME && keys[SOURCE].members == 0)
        return false;
    if (command->kind == RENAME) {
        s_store (key, keys[SOURCE].members);
        s_store (&keys[SOURCE], 0);
    } else if (command->kind != NOTHING)
        s_store (key, command->kind == ADD ? key->members | 1u << i : 0);
    return true;
}

/*  Returns true if one Redis could end like this world, after the commands that `left` has. */
static bool s_is_serial (const race_t *race, const world_t *end, world_t redis, unsigned left)
{
    bool equal = left == 0;
    for (size_t i = 0; i < KEYS_COUNT; i++)
        equal &= redis.keys[i].members == end->keys[i].members;
    for (size_t i = 0; i < COMMANDS_COUNT && !equal; i++) {
        world_t next = redis;
        rename_outcome_t outcome = end->of[i].plan.outcome;
        bool runs = outcome == RENAME_DONE || outcome == RENAME_MISSING;
        equal = (left >> i & 1) &&
                (!runs || s_apply (next.keys, &race->commands[i], i) == (outcome == RENAME_DONE)) &&
                s_is_serial (race, end, next, left & ~(1u << i));
    }
    return equal;
}

/*  Carries out a rename's present step, as renaming.c does. */
static rename_outcome_t s_step (world_t *world, progress_t *own, state_t *target)
{
    state_t *source = &world->keys[SOURCE];
    rename_step_t step = own->plan.step;
    if (step == RENAME_READ_TARGET) {
        own->target = *target;
        return RENAME_DONE;
    }
    if (step == RENAME_COPY || step == RENAME_UNDO) {
        if (target->tag != own->target.tag)
            return RENAME_CHANGED;
        s_store (target, step == RENAME_COPY ? own->source.members : own->target.members);
        own->target.tag = target->tag;
        return RENAME_DONE;
    }
    if (step == RENAME_REMOVE && source->tag == own->source.tag) {
        s_store (source, 0);
        return RENAME_DONE;
    }
    own->source = *source;
    if (source->members == 0)
        return RENAME_MISSING;
    return step == RENAME_REMOVE ? RENAME_CHANGED : RENAME_DONE;
}

/*  A DELETE may remove what is owed. So may a rename of a newer source to the same target. */
static void s_note_write (world_t *world, const race_t *race, size_t i)
{
    const command_t *command = &race->commands[i];
    bool renewed =
        world->keys[SOURCE].members == 0 && race->commands[0].key == race->commands[1].key;
    if (command->kind == DELETE || (command->kind == ADD && command->key == SOURCE && renewed))
        world->owed = 0;
    if (command->kind == ADD && command->key == SOURCE)
        world->owed |= 1u << i;
}

static void s_check (search_t *search, const world_t *world)
{
    const race_t *race = search->race;
    unsigned kept = 0, known = 0, wins = 0, sources = 1;
    for (size_t i = 0; i < KEYS_COUNT; i++)
        kept |= world->keys[i].members;
    cr_assert_eq (world->owed & ~kept, 0, "%s: an answered write is lost", race->name);
    for (size_t i = 0; i < COMMANDS_COUNT; i++) {
        const rename_plan_t *plan = &world->of[i].plan;
        const command_t *command = &race->commands[i];
        known += plan->step == RENAME_END && plan->outcome != RENAME_UNKNOWN;
        wins += command->kind == RENAME && plan->step == RENAME_END && plan->outcome == RENAME_DONE;
        sources += command->kind == ADD && command->key == SOURCE;
    }
    cr_assert_leq (wins, sources, "%s: two renames have won", race->name);
    search->wins += wins;
    if (race->serial && known == COMMANDS_COUNT)
        cr_assert (s_is_serial (race, world, s_start, (1u << COMMANDS_COUNT) - 1),
                   "%s: no Redis ends with %x %x %x", race->name, world->keys[SOURCE].members,
                   world->keys[FIRST].members, world->keys[SECOND].members);
}

static bool s_is_new (search_t *search, const world_t *world)
{
    unsigned facts[1 + KEYS_COUNT + 2 * COMMANDS_COUNT] = {world->owed | world->faults << 8};
    unsigned *fact = facts + 1;
    for (const state_t *key = world->keys; key < world->keys + KEYS_COUNT; key++)
        *fact++ = key->members | key->tag << 8;
    for (const progress_t *one = world->of; one < world->of + COMMANDS_COUNT; one++) {
        const rename_plan_t *plan = &one->plan;
        bool over = plan->step == RENAME_END;
        *fact++ = plan->step | plan->outcome << 4 | plan->copied << 8 | plan->overwritten << 9 |
                  (over ? 0 : one->steps << 10);
        *fact++ = over ? 0
                       : one->source.members | one->source.tag << 8 | one->target.members << 16 |
                             one->target.tag << 24;
    }
    uint64_t hash = hash_bytes (bytes_view (facts, sizeof facts));
    size_t at = hash % SEEN_COUNT;
    for (; search->seen[at] != 0; at = (at + 1) % SEEN_COUNT)
        if (search->seen[at] == hash)
            return false;
    cr_assert_lt (++search->count, SEEN_COUNT / 2);
    search->seen[at] = hash;
    return true;
}

static void s_visit (search_t *search, const world_t *world);

/*  A write without an answer has taken effect or not. A later effect equals a later step. */
static void s_visit_rename (search_t *search, const world_t *world, size_t i)
{
    enum { IN_TIME, LATE, FAILS, LOST, UNANSWERED, COURSES_COUNT };
    bool writes = world->of[i].plan.step >= RENAME_COPY;
    for (int course = IN_TIME; course < (writes ? COURSES_COUNT : LOST); course++) {
        world_t next = *world;
        progress_t *own = &next.of[i];
        rename_outcome_t outcome = RENAME_FAILED;
        if (course >= FAILS && next.faults++ == FAULTS_COUNT)
            return;
        if (course != FAILS && course != LOST)
            outcome = s_step (&next, own, &next.keys[search->race->commands[i].key]);
        rename_plan_advance (&own->plan, course >= LOST ? RENAME_UNKNOWN : outcome,
                             ++own->steps >= STEPS_COUNT || course == LATE);
        s_visit (search, &next);
    }
}

static void s_visit (search_t *search, const world_t *world)
{
    if (!s_is_new (search, world))
        return;
    s_check (search, world);
    for (size_t i = 0; i < COMMANDS_COUNT; i++) {
        const command_t *command = &search->race->commands[i];
        if (world->of[i].plan.step == RENAME_END)
            continue;
        if (command->kind == RENAME) {
            s_visit_rename (search, world, i);
            continue;
        }
        world_t next = *world;
        s_note_write (&next, search->race, i);
        s_apply (next.keys, command, i);
        next.of[i].plan.step = RENAME_END;
        s_visit (search, &next);
    }
}

Test (rename_plan, one_rename_wins_and_no_answered_write_is_lost)
{
    static const race_t races[] = {
        {"two targets", {{RENAME, FIRST}, {RENAME, SECOND}}, true},
        {"one target", {{RENAME, FIRST}, {RENAME, FIRST}}, true},
        {"a tally", {{RENAME, FIRST}, {RENAME, SECOND}, {ADD, SOURCE}, {ADD, SOURCE}}, true},
        {"a tally, one target", {{RENAME, FIRST}, {RENAME, FIRST}, {ADD, SOURCE}}, true},
        {"a logout", {{RENAME, FIRST}, {RENAME, SECOND}, {DELETE, SOURCE}, {ADD, SOURCE}}, true},
        /* The guide names these: if others write the target, it may keep a loser's copy. */
        {"a logout, one target", {{RENAME, FIRST}, {RENAME, FIRST}, {DELETE, SOURCE}}, false},
        {"a busy target", {{RENAME, FIRST}, {RENAME, FIRST}, {ADD, FIRST}, {ADD, SOURCE}}, false},
    };
    for (const race_t *race = races; race < races + sizeof races / sizeof *races; race++) {
        search_t search = {race, .seen = memory_new (SEEN_COUNT, sizeof (uint64_t))};
        world_t world = s_start;
        for (size_t i = 0; i < COMMANDS_COUNT; i++)
            if (race->commands[i].kind == NOTHING)
                world.of[i].plan.step = RENAME_END;
        s_visit (&search, &world);
        cr_expect_gt (search.wins, 0, "%s", race->name);
        free (search.seen);
    }
}
