/*  lazy_sessions.c - see lazy_sessions.h. */
#include "lazy_sessions.h"

#include <inttypes.h>
#include <stdio.h>

#include "scene.h"
#include "simulator/names.h"
#include "simulator/sim_node.h"
#include "tests/sim/checkers/one_redis.h"
#include "tests/sim/gateways/gateways.h"

#define NODES_COUNT GATEWAYS_MAX_COUNT  /* Each has a gateway beside it. */
#define COMMANDS_COUNT 25u              /* between two faults */
constexpr int64_t SESSION_MS = 400'000; /* It outlasts the faults. */
constexpr int64_t SLACK_MS = 100;       /* between the cluster's time and the true one */
constexpr uint64_t NOTICED_S = 12;
#define PAGES_MAX_COUNT 40u
#define FAILURES_COUNT 4u /* of reads; then no further page is served */
#define KEY " " NAMES_SCENE

/*  The first two are the replies of PTTL. */
typedef enum { SESSION_MISSING = -2, SESSION_ENDLESS, SESSION_EXPIRING } session_state_t;

typedef struct {
    sim_t *sim;
    rng_t rng;
    session_state_t state;
    int64_t min_ms, max_ms; /* An expiring session ends between these times. */
    unsigned spared;
} session_t;

static int64_t s_now_ms (const session_t *self)
{
    return (int64_t) (self->sim->now_us / 1000);
}

/*  Returns the integer in the reply, or 0. A `time_ms` above 0 is the command's last word. */
static int64_t s_ask (session_t *self, const node_t *site, const char *command, int64_t time_ms)
{
    char text[64];
    snprintf (text, sizeof text, "%s %" PRId64, command, time_ms);
    bytes_t reply = gateways_ask (self->sim, (uint32_t) site->index, time_ms > 0 ? text : command);
    scene_reach (self->sim, reply.size > 2 && reply.data[0] != '-', "a command is served");
    if (self->sim->failed)
        return 0;
    size_t head = reply.data[1] == '-' ? 2 : 1;
    int64_t number = one_redis_number (bytes_view (reply.data + head, reply.size - head));
    return head == 2 ? -number : number;
}

static void s_check (session_t *self, const node_t *site)
{
    int64_t max_ms = self->max_ms + SLACK_MS - s_now_ms (self);
    int64_t left_ms = s_ask (self, site, "PTTL" KEY, 0);
    int64_t min_ms = self->min_ms - SLACK_MS - s_now_ms (self);
    if (self->state != SESSION_EXPIRING)
        min_ms = max_ms = self->state;
    if (left_ms < min_ms || left_ms > max_ms)
        sim_fail (self->sim, "lazy-renewal", "PTTL is %" PRId64 ", and not %" PRId64 " to %" PRId64,
                  left_ms, min_ms, max_ms);
}

static void s_log_in (session_t *self, const node_t *site, int64_t time_ms)
{
    self->min_ms = s_now_ms (self) + time_ms;
    s_ask (self, site, "SET" KEY " anna PX", time_ms);
    self->max_ms = s_now_ms (self) + time_ms;
    self->state = SESSION_EXPIRING;
}

static void s_renew (session_t *self, const node_t *site, int64_t time_ms)
{
    const char *command = rng_below (&self->rng, 3) > 0 ? "PEXPIRE" KEY : "GETEX" KEY " PX";
    int64_t ends_ms = s_ask (self, site, "PEXPIRETIME" KEY, 0);
    self->min_ms = s_now_ms (self) + time_ms - time_ms / 100;
    bool found = s_ask (self, site, command, time_ms) > 0;
    self->max_ms = s_now_ms (self) + time_ms;
    if (found != (self->state != SESSION_MISSING))
        sim_fail (self->sim, "lazy-renewal", "a renewal finds %s session",
                  found ? "a deleted" : "no");
    self->state = found ? SESSION_EXPIRING : SESSION_MISSING;
    self->spared += found && s_ask (self, site, "PEXPIRETIME" KEY, 0) == ends_ms;
}

static const node_t *s_draw_site (session_t *self, const node_t *away)
{
    uint64_t index = away->index + 1 + rng_below (&self->rng, NODES_COUNT - 1);
    return &self->sim->nodes[index % NODES_COUNT];
}

static void s_browse (session_t *self, const node_t *away)
{
    for (unsigned i = 0; i < COMMANDS_COUNT && !self->sim->failed; i++) {
        const node_t *site = s_draw_site (self, away);
        uint64_t choice = rng_below (&self->rng, 16);
        if (self->state == SESSION_MISSING && choice < 8)
            s_log_in (self, site, SESSION_MS);
        else if (choice < 2) {
            s_ask (self, site, choice == 0 ? "DEL" KEY : "PERSIST" KEY, 0);
            self->state = choice == 0 ? SESSION_MISSING : SESSION_ENDLESS;
        } else
            s_renew (self, site, SESSION_MS - (choice < 4 ? SESSION_MS / 128 : 0));
        s_check (self, s_draw_site (self, away));
        scene_pass (self->sim, rng_below (&self->rng, 2));
    }
}

/*  The fallback is cut off too, so that no hint tells the last owner of the shorter time. */
static void s_renew_at_last_owner (session_t *self)
{
    const int64_t day_ms = 86400000;
    sim_t *sim = self->sim;
    node_t *last = scene_owner (sim, 0), *fallback = scene_fallback (sim, 0);
    node_t *others[] = {scene_owner (sim, 1), scene_owner (sim, 2)};
    s_log_in (self, last, day_ms);
    scene_pass (sim, 2);
    scene_cut (sim, last, true);
    scene_cut (sim, fallback, true);
    scene_pass (sim, NOTICED_S);
    s_renew (self, others[0], SESSION_MS);
    for (size_t i = 0; i < 2; i++)
        sim_node_fall (sim, others[i], FAULT_KILL);
    scene_cut (sim, last, false);
    scene_cut (sim, fallback, false);
    scene_pass (sim, NOTICED_S);
    scene_reach (sim, s_ask (self, last, "PTTL" KEY, 0) > SESSION_MS, "an owner has missed a time");
    s_renew (self, last, day_ms);
    for (size_t i = 0; i < 2; i++)
        scene_start (sim, others[i]);
    scene_pass (sim, UINT64_C (3) * sim->plan.settings.repair_s);
    s_check (self, last);
}

static void s_play (sim_t *sim)
{
    session_t self = {.sim = sim, .state = SESSION_MISSING};
    rng_seed (&self.rng, sim->plan.seed ^ 0x6c617a79);
    gateways_start (sim, NODES_COUNT,
                    sim->plan.seed % 2 ? "--lazy-renewal * --relaxed *" : "--lazy-renewal *", NULL);
    for (uint8_t slot = 0; slot < 3; slot++) {
        const node_t *away = scene_owner (sim, slot);
        scene_cut (sim, away, true);
        scene_pass (sim, NOTICED_S);
        s_browse (&self, away);
        scene_cut (sim, away, false);
        scene_pass (sim, NOTICED_S);
    }
    scene_reach (sim, self.spared > 0, "a renewal is spared");
    s_renew_at_last_owner (&self);
    gateways_stop (sim);
}

bool lazy_sessions_direct (scenario_t *plan)
{
    scene_plan (plan, NODES_COUNT, 3, s_play);
    return true;
}

/* ---- pages that store their session even after a failed read ---- */

static bool s_is_error (bytes_t reply)
{
    return bytes_begin (reply, bytes_text ("-"));
}

/*  Returns true if the page's read has failed. */
static bool s_serve_page (sim_t *sim, rng_t *rng)
{
    static const char *const reads[] = {"GET", "EXISTS", "MGET", "GETEX"};
    static const char *const writes[] = {"SET" KEY, "SETEX" KEY " 900", "MSET" KEY, "GETSET" KEY};
    uint32_t site = (uint32_t) rng_below (rng, NODES_COUNT);
    char command[64];
    for (size_t i = 0; i < NODES_COUNT; i++)
        if (rng_below (rng, 6) > 0)
            scene_cut (sim, &sim->nodes[i], true);
    scene_pass (sim, rng_below (rng, NOTICED_S));
    snprintf (command, sizeof command, "%s" KEY, reads[rng_below (rng, 4)]);
    bool failed = s_is_error (gateways_ask (sim, site, command));
    for (size_t i = 0; i < NODES_COUNT; i++)
        scene_cut (sim, &sim->nodes[i], false);
    scene_pass (sim, NOTICED_S);
    snprintf (command, sizeof command, "%s %s", writes[rng_below (rng, 4)],
              failed ? "nobody" : "anna");
    if (s_is_error (gateways_ask (sim, site, command)) && !failed)
        sim_fail (sim, "session-kept", "%s fails, although its page has read the session", command);
    return failed;
}

static void s_play_pages (sim_t *sim)
{
    rng_t rng;
    rng_seed (&rng, sim->plan.seed ^ 0x70616765);
    gateways_start (sim, NODES_COUNT, "--sessions *", NULL);
    scene_reach (sim, !s_is_error (gateways_ask (sim, 0, "SET" KEY " anna")), "a visitor logs in");
    unsigned failures = 0;
    for (unsigned i = 0; i < PAGES_MAX_COUNT && failures < FAILURES_COUNT && !sim->failed; i++) {
        failures += s_serve_page (sim, &rng);
        bytes_t reply = gateways_ask (sim, (uint32_t) rng_below (&rng, NODES_COUNT), "GET" KEY);
        if (!bytes_equal (reply, bytes_text ("$4\r\nanna\r\n")))
            sim_fail (sim, "session-kept", "page %u has logged its visitor out", i + 1);
    }
    scene_reach (sim, failures > 0, "a read fails");
    gateways_stop (sim);
}

bool lazy_sessions_direct_pages (scenario_t *plan)
{
    scene_plan (plan, NODES_COUNT, 3, s_play_pages);
    return true;
}
