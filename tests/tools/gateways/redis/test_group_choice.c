/*  test_group_choice.c - takes groups of three to five gateways through broken links, restarts, pauses and revocations.
 *
 *  The choice and the readiness are the product's. The model stands for the sockets: a tick is half a second, in which
 *  the gateways act in a random order. test_sentinel_group.py has real processes.
 */
#include <criterion/criterion.h>

#include "tools/gateways/redis/sentinel/group_choice.h"
#include "tools/cli/readiness.h"

#define COUNT_MAX 5u
#define KNOWN_COUNT 64u
#define SEEDS_COUNT 300u
#define FAULTS_COUNT 12u
constexpr uint64_t TICK_MS = 500;
constexpr uint64_t SILENT_MS = 2'000; /* after which a member is down */
constexpr uint64_t FRESH_MS = 10'000; /* of a report */
#define SETTLE_TICKS 90u

typedef struct {
    group_choice_t choice;
    readiness_t readiness;
    uint64_t look_ms; /* when the next look is due */
    group_standing_t members[KNOWN_COUNT];
    uint64_t heard_ms[KNOWN_COUNT];
    size_t count;
    bool searched, had_answer;
    uint64_t reported_ms; /* 0: never */
    /* The world: */
    bool runs, has_nodes, revoked;
    bool cut[COUNT_MAX]; /* Its questions do not reach that gateway. */
    uint64_t skew_ms;
} gateway_t;

typedef struct {
    gateway_t all[COUNT_MAX];
    size_t count;
    uint64_t seed, random, now_ms, instances;
} world_t;

static size_t s_below (world_t *self, size_t bound)
{
    self->random = self->random * 6364136223846793005u + 1442695040888963407u;
    return (size_t) (self->random >> 33) % bound;
}

/*  An instance names its gateway's place too. */
static gateway_t *s_find (world_t *self, uint64_t instance)
{
    gateway_t *gateway = &self->all[instance % COUNT_MAX];
    return gateway->runs && gateway->choice.instance == instance ? gateway : NULL;
}

/*  A new process has a valid token. */
static void s_start (world_t *self, size_t place)
{
    gateway_t *gateway = &self->all[place];
    uint64_t instance = ++self->instances * COUNT_MAX + place;
    gateway->choice = (group_choice_t){.instance = instance, .master = instance};
    gateway->readiness = (readiness_t){0};
    gateway->look_ms = 0;
    gateway->count = 0;
    gateway->reported_ms = 0;
    gateway->searched = gateway->had_answer = gateway->revoked = false;
    gateway->runs = true;
}

/*  Each has --users, so it serves also while its own token is refused. */
static bool s_is_ready (const gateway_t *gateway)
{
    return gateway->runs && (gateway->readiness.state == READINESS_READY ||
                             gateway->readiness.state == READINESS_BLIND);
}

static bool s_is_listed (const world_t *self, const gateway_t *gateway)
{
    return gateway && gateway->reported_ms > 0 && self->now_ms < gateway->reported_ms + FRESH_MS;
}

static void s_search (world_t *self, gateway_t *own)
{
    group_result_t result = {.own = own->has_nodes && !own->revoked, .searches_per_cycle = 1};
    own->had_answer |= result.own;
    bool answered = own->has_nodes && own->had_answer;
    for (size_t i = 0; answered && i < self->count; i++)
        result.found += s_is_listed (self, &self->all[i]);
    for (size_t i = own->count; i-- > 0;)
        if (!group_choice_keeps (
                &own->members[i],
                answered && s_is_listed (self, s_find (self, own->members[i].instance)), result)) {
            own->members[i] = own->members[--own->count];
            own->heard_ms[i] = own->heard_ms[own->count];
        }
    for (gateway_t *other = self->all; answered && other < self->all + self->count; other++) {
        bool fresh = other != own && s_is_listed (self, other);
        for (size_t i = 0; i < own->count; i++)
            fresh = fresh && own->members[i].instance != other->choice.instance;
        if (fresh) {
            cr_assert_lt (own->count, KNOWN_COUNT);
            own->heard_ms[own->count] = self->now_ms;
            own->members[own->count++] = (group_standing_t){.instance = other->choice.instance};
        }
    }
    own->searched = true;
}

static void s_act (world_t *self, gateway_t *own)
{
    if (self->now_ms >= own->look_ms) {
        readiness_state_t look = !own->has_nodes ? READINESS_UNREADY
                                 : own->revoked  ? READINESS_BLIND
                                                 : READINESS_READY;
        bool doubts = readiness_conclude (&own->readiness, look, self->now_ms, self->now_ms);
        own->look_ms = self->now_ms + (doubts ? 0 : 1000);
    }
    if (own->has_nodes && !own->revoked)
        own->reported_ms = self->now_ms;
    if (self->now_ms % 1000 == 0)
        s_search (self, own);
    const group_standing_t *members[KNOWN_COUNT];
    for (size_t i = 0; i < own->count; i++) {
        group_standing_t *member = &own->members[i];
        const gateway_t *other =
            own->cut[member->instance % COUNT_MAX] ? NULL : s_find (self, member->instance);
        members[i] = member;
        own->heard_ms[i] = other ? self->now_ms : own->heard_ms[i];
        if (other || self->now_ms >= own->heard_ms[i] + SILENT_MS) {
            member->claim = other ? other->choice.claim : (group_claim_t){0};
            member->tried = true;
        }
    }
    group_choice_review (&own->choice, &(group_view_t){.now_ms = self->now_ms,
                                                       .wall_ms = self->now_ms + own->skew_ms,
                                                       .searched = own->searched,
                                                       .ready = s_is_ready (own),
                                                       .refused = own->revoked && own->has_nodes,
                                                       .members = members,
                                                       .count = own->count});
}

static void s_run (world_t *self, size_t ticks)
{
    while (ticks-- > 0) {
        self->now_ms += TICK_MS;
        size_t first = s_below (self, self->count), step = s_below (self, 2) ? 1 : self->count - 1;
        for (size_t i = 0; i < self->count; i++) {
            gateway_t *gateway = &self->all[(first + i * step) % self->count];
            if (gateway->runs)
                s_act (self, gateway);
        }
    }
}

static void s_begin (world_t *self, uint64_t seed)
{
    *self = (world_t){.seed = seed, .random = seed, .now_ms = 1000000, .count = 3 + seed % 3};
    for (size_t i = 0; i < self->count; i++) {
        self->all[i].has_nodes = true;
        self->all[i].skew_ms = s_below (self, 100000);
        s_start (self, i);
    }
    s_run (self, SETTLE_TICKS);
}

static void s_strike (world_t *self)
{
    size_t place = s_below (self, self->count), other = s_below (self, self->count);
    gateway_t *gateway = &self->all[place];
    switch (s_below (self, 8)) {
    case 0: gateway->runs = false; break;
    case 1: s_start (self, place); break;
    case 2: gateway->has_nodes = !gateway->has_nodes; break;
    case 3: gateway->revoked = true; break;
    case 4: gateway->choice.claim.rank = 0; break; /* a pause */
    case 5: gateway->cut[other] = self->all[other].cut[place] = !gateway->cut[other]; break;
    default: gateway->cut[other] = !gateway->cut[other];
    }
}

static void s_check_roles (world_t *self)
{
    for (const gateway_t *own = self->all; own < self->all + self->count; own++) {
        const gateway_t *master = s_find (self, own->choice.master);
        if (!s_is_ready (own))
            continue;
        cr_assert (master && s_is_ready (master) && !master->choice.claim.follows,
                   "seed %d: the master is none", (int) self->seed);
        cr_assert (own->revoked || !master->revoked, "seed %d: a revoked token is named",
                   (int) self->seed);
    }
}

/*  Returns the master that all name. */
static uint64_t s_check_agreement (world_t *self)
{
    s_check_roles (self);
    for (size_t i = 0; i < self->count; i++)
        cr_assert (s_is_ready (&self->all[i]) &&
                       self->all[i].choice.master == self->all[0].choice.master,
                   "seed %d: two masters", (int) self->seed);
    return self->all[0].choice.master;
}

static void s_heal (world_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        gateway_t *gateway = &self->all[i];
        memset (gateway->cut, 0, sizeof gateway->cut);
        gateway->has_nodes = true;
        if (!gateway->runs ||
            !gateway->had_answer) /* The product ends if it is refused from its start. */
            s_start (self, i);
    }
    if (self->all[0].revoked) /* Only a valid token makes members known that have been forgotten. */
        s_start (self, 0);
    s_run (self, SETTLE_TICKS);
}

Test (group_choice, each_sentinel_names_a_master_after_any_faults)
{
    static world_t world;
    for (uint64_t seed = 1; seed <= SEEDS_COUNT; seed++) {
        s_begin (&world, seed);
        s_check_agreement (&world);
        for (size_t i = 0; i < FAULTS_COUNT; i++) {
            s_strike (&world);
            bool settles = s_below (&world, 2);
            s_run (&world, settles ? SETTLE_TICKS : s_below (&world, 8));
            if (settles)
                s_check_roles (&world);
        }
        s_heal (&world);
        s_check_agreement (&world);
    }
}

/*  The successor is named at once: no gateway names itself in between. */
Test (group_choice, a_returning_gateway_takes_no_clients_back)
{
    static world_t world;
    for (uint64_t seed = 1; seed <= SEEDS_COUNT / 5; seed++) {
        s_begin (&world, seed);
        uint64_t first = s_check_agreement (&world), second = 0;
        gateway_t *lost = s_find (&world, first);
        *(seed % 2 ? &lost->runs : &lost->has_nodes) = false;
        for (size_t tick = 0; tick < SETTLE_TICKS + 20; tick++) {
            if (tick == SETTLE_TICKS && seed % 2)
                s_start (&world, first % COUNT_MAX);
            lost->has_nodes |= tick == SETTLE_TICKS;
            s_run (&world, 1);
            for (const gateway_t *one = world.all; one < world.all + world.count; one++) {
                if (one == lost || (one->choice.master == first && tick < SETTLE_TICKS))
                    continue;
                second = second ? second : one->choice.master;
                cr_assert_eq (one->choice.master, second, "seed %d", (int) seed);
            }
        }
        cr_assert_eq (s_check_agreement (&world), second);
        cr_assert_neq (second % COUNT_MAX, first % COUNT_MAX);
    }
}

Test (group_choice, a_group_keeps_its_members_without_nodes_or_without_any_valid_token)
{
    static world_t world;
    for (int revokes = 0; revokes <= 1; revokes++) {
        s_begin (&world, 2);
        for (size_t i = 0; i < world.count; i++)
            world.all[i].revoked = world.all[i].has_nodes = revokes;
        s_run (&world, 4 * (size_t) SETTLE_TICKS);
        for (size_t i = 0; i < world.count; i++)
            cr_assert_eq (world.all[i].count, world.count - 1);
        if (revokes)
            s_check_agreement (&world);
    }
}
