/*  purge_backlog.c - see purge_backlog.h. */
#include "purge_backlog.h"

#include "scene.h"
#include "simulator/names.h"
#include "store/record.h"

constexpr uint64_t SECOND_US = 1'000'000;
#define KEYS_COUNT 3000u /* of the backlog; the clients' keys have higher numbers */
#define FILL_RATE 500u   /* writes a second */
#define CLIENT_RATE 60u  /* requests a second, so that each node measures its clients' latency */
#define WRITE_ONE_IN 5u
/* The keys have been expired for a minute when the purges begin. */
constexpr uint64_t IDLE_S = 180;
#define LEAST_RATE 80u /* keys a second, as disk-space.md promises beside clients */
/* Beside clients, most keys are still there so long after the first purge. */
constexpr uint64_t YIELDING_S = 2;

typedef struct {
    uint32_t expired; /* records with a value */
    uint32_t tombstones;
} left_t;

static bool s_count (void *argument, bytes_t key, bytes_t value)
{
    left_t *left = argument;
    stored_t record;
    bytes_t name =
        bytes_view (key.data + RECORD_KEY_PREFIX_BYTES, key.size - RECORD_KEY_PREFIX_BYTES);
    if (key.size > RECORD_KEY_PREFIX_BYTES && names_burst_number (name) < KEYS_COUNT &&
        record_decode (value, &record, NULL) == 0) {
        left->expired += record.live > 0;
        left->tombstones += record.live == 0;
    }
    return true;
}

/*  The records of the backlog on all nodes together. */
static left_t s_left (const sim_t *sim)
{
    left_t left = {0};
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        (void) store_scan (sim->nodes[i].store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_count,
                           &left);
    return left;
}

/*  Sends a request on the key with this number, and lets the time until the next one pass. */
static void s_offer (sim_t *sim, op_t op, uint32_t number, uint32_t rate)
{
    char text[32];
    change_t change = scene_change ("put", "user");
    request_t request =
        op == OP_WRITE ? scene_expiring (scene_changes (&change, 1), 1) : (request_t){0};
    const node_t *node = &sim->nodes[sim->score.operations % sim->plan.nodes_count];
    scene_offer (sim, node, op, names_burst (number, text, sizeof text), request);
    sim_pass (sim, sim->now_us + SECOND_US / rate, false);
}

/*  Lets a second pass. `next` numbers the clients' next new key. It is NULL without clients. */
static void s_second (sim_t *sim, uint32_t *next)
{
    if (next == NULL)
        scene_pass (sim, 1);
    for (uint32_t i = 0; next != NULL && i < CLIENT_RATE; i++)
        if (i % WRITE_ONE_IN == 0)
            s_offer (sim, OP_WRITE, (*next)++, CLIENT_RATE);
        else
            s_offer (sim, OP_GET, *next - 1, CLIENT_RATE);
}

static void s_play (sim_t *sim)
{
    bool busy = sim->plan.seed % 2 == 0;
    uint32_t next = 0, all = KEYS_COUNT * sim->plan.settings.n, purging_s = 0;
    scene_all_work (sim, "anti_entropy", false);
    while (next < KEYS_COUNT && !sim->failed)
        s_offer (sim, OP_WRITE, next++, FILL_RATE);
    scene_pass (sim, LIMIT_PURGE_AGE_MS / 1000);
    for (unsigned i = 0; i < 5; i++)
        s_second (sim, busy ? &next : NULL);
    scene_reach (sim, s_left (sim).expired == all, "each owner has each expired key");
    scene_all_work (sim, "anti_entropy", true);
    unsigned max_s = IDLE_S + (busy ? KEYS_COUNT / LEAST_RATE : 0);
    for (unsigned seconds = 0; !sim->failed; seconds++) {
        left_t left = s_left (sim);
        if (left.expired + left.tombstones == 0)
            return;
        if (left.expired < all && ++purging_s == YIELDING_S && busy)
            scene_reach (sim, left.expired > all / 2, "purges yield to the clients");
        if (seconds == max_s)
            sim_fail (sim, "purged", "%u expired keys and %u tombstones of a backlog stay for %u s",
                      left.expired, left.tombstones, max_s);
        s_second (sim, busy ? &next : NULL);
    }
}

bool purge_backlog_direct (scenario_t *plan)
{
    scene_plan (plan, 3 + (uint32_t) (plan->seed / 2 % 2), 3, s_play);
    plan->purges = plan->purges_expired_only = true;
    plan->settings.grace_s = 86400;
    plan->settings.partitions = plan->seed / 4 % 2 == 0 ? 1 : 8;
    return true;
}
