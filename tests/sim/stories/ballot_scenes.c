/*  ballot_scenes.c - see ballot_scenes.h. */
#include "ballot_scenes.h"

#include "core/key/backdating.h"
#include "scene.h"
#include "simulator/checkers/inventory.h"
#include "simulator/checkers/membership.h"
#include "simulator/disk_faults.h"
#include "simulator/names.h"
#include "simulator/sim_node.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t DOWN_S = 10; /* Gossip has found a node down, or up again, after this time. */
constexpr uint64_t LARGE_BYTES = 24; /* Each state with a value is large then. */
#define LONG_VALUE                                                                           \
    "a value that is longer than the ballots and the revisions of its key, so that a patch " \
    "of a state with this value is less than half as long as the state, even if it has the " \
    "next value, the next revision and the next ballot"

typedef bool (holds_fn) (const message_t *message);

/*  Pauses hints and comparisons. The scene resumes them at its end. */
static void s_stop_repair (sim_t *sim)
{
    scene_all_work (sim, "anti_entropy", false);
    scene_all_work (sim, "hints", false);
}

/* ---- promises ---- */

static bool s_is_for_slot_0 (const message_t *message)
{
    return scene_is_state (message) && message->replicate.slot == 0;
}

static bool s_is_not_for_slot_1 (const message_t *message)
{
    return scene_is_state (message) && message->replicate.slot != 1;
}

static bool s_is_promise_beyond_slot_0 (const message_t *message)
{
    return scene_is_state (message) && message->replicate.slot != 0 && message->replicate.vote &&
           !scene_is_proposal (message);
}

static void s_play_lost_promise (sim_t *sim)
{
    node_t *low = scene_fallback (sim, 0), *high = scene_fallback (sim, 1);
    node_t *lost = scene_owner (sim, 1);
    const get_reply_t *seen = scene_decide (sim, low);
    low->holds = scene_is_state;
    high->holds = s_is_not_for_slot_1;
    const scene_call_t *first =
        scene_send (sim, low, OP_PUT, scene_patient (scene_value_if ("first", seen)));
    scene_pass (sim, 1);
    const scene_call_t *second =
        scene_send (sim, high, OP_PUT, scene_patient (scene_value_if ("second", seen)));
    SCENE_AWAIT (sim, 5, scene_record (sim, lost) != SCENE_NOTHING, "one owner has promised");
    scene_pass (sim, 1);
    high->holds = scene_is_state;
    disk_faults_lose_node (sim, lost);
    scene_start (sim, lost);
    scene_reach (sim, membership_whole (sim), "the slot is rebuilt");
    scene_reach (sim,
                 scene_record (sim, lost) == SCENE_NOTHING && first->status == STATUS_NO_NODE &&
                     second->status == STATUS_NO_NODE,
                 "a promise is lost while two writes are under way");
    low->holds = s_is_for_slot_0;
    scene_wait (sim, first);
    high->holds = s_is_promise_beyond_slot_0;
    scene_pass (sim, 3);
    low->holds = high->holds = NULL;
    scene_check_one (sim, first, second);
}

bool ballot_scenes_lost_promise (scenario_t *plan)
{
    scene_plan (plan, 5, 3, s_play_lost_promise);
    scenario_set_fault (plan, FAULT_WIPE, 0, 0);
    plan->settings.hints_bytes = 1;
    return true;
}

static void s_play_late_promise (sim_t *sim)
{
    node_t *low = scene_fallback (sim, 0), *high = scene_fallback (sim, 1);
    const get_reply_t *seen = scene_decide (sim, low);
    low->holds = high->holds = scene_is_proposal;
    const scene_call_t *first =
        scene_send (sim, low, OP_PUT, scene_patient (scene_value_if ("first", seen)));
    SCENE_AWAIT (sim, 1, sim->held.count > 0, "a write has its promises");
    const scene_call_t *second =
        scene_send (sim, high, OP_PUT, scene_patient (scene_value_if ("second", seen)));
    scene_pass (sim, 1);
    scene_reach (sim, second->status == STATUS_NO_NODE, "two proposals are under way");
    low->holds = NULL;
    scene_pass (sim, DOWN_S);
    high->holds = NULL;
    scene_check_one (sim, first, second);
}

bool ballot_scenes_late_promise (scenario_t *plan)
{
    scene_plan (plan, 5, 3, s_play_late_promise);
    return true;
}

static void s_play_digest (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0);
    scene_ask (sim, node, OP_PUT, scene_value (LONG_VALUE));
    const get_reply_t *seen = scene_decide (sim, node);
    scene_pass (sim, 2);
    scene_owner (sim, 1)->hung_until_us = scene_owner (sim, 2)->hung_until_us = UINT64_MAX / 2;
    node->holds = scene_is_proposal;
    const scene_call_t *put =
        scene_send (sim, node, OP_PUT, scene_patient (scene_value_if ("new", seen)));
    scene_pass (sim, 1);
    if (sim->held.count > 0)
        sim_fail (sim, "durable", "a write is proposed, and only one disk has its promise");
    scene_reach (sim, put->status == STATUS_NO_NODE, "a write waits for two disks");
    node->holds = NULL;
    for (uint8_t slot = 1; slot < sim->plan.settings.n; slot++) {
        scene_owner (sim, slot)->hung_until_us = 0;
        scene_restart (sim, scene_owner (sim, slot));
    }
    scene_wait (sim, put);
}

bool ballot_scenes_digest (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_digest);
    plan->settings.durability = DURABILITY_NONE;
    plan->settings.large_bytes = LARGE_BYTES;
    return true;
}

/* ---- proposals ---- */

/*  Owners that catch up would otherwise read the commit from the coordinator's hints. */
static bool s_shows_commit (const message_t *message)
{
    return scene_is_commit (message) || message->type == MESSAGE_read_reply;
}

static bool s_has_proposal (sim_t *sim, const node_t *node)
{
    object_t object;
    inventory_load (sim, node->store, bytes_text (NAMES_SCENE), INVENTORY_OWN, &object);
    bool has = object.proposal.size > 0;
    object_clear (&object);
    return has;
}

static void s_play_patch (sim_t *sim)
{
    node_t *node = scene_fallback (sim, 0), *ahead = scene_owner (sim, 0);
    node_t *behind = scene_owner (sim, 1), *away = scene_owner (sim, 2);
    change_t change = scene_change ("put", "chosen");
    request_t write = scene_patient (scene_changes (&change, 1));
    s_stop_repair (sim);
    scene_ask (sim, node, OP_PUT, scene_field (LONG_VALUE));
    scene_pass (sim, 1);
    away->port_closed = true;
    scene_pass (sim, DOWN_S);
    const get_reply_t *seen = scene_decide (sim, node);
    ahead->holds = scene_is_state;
    scene_ask (sim, ahead, OP_PUT, scene_alone (scene_field ("plain")));
    size_t held = sim->held.count;
    GIVE (request, &write, if_unchanged, bytes_lend (seen->tag));
    GIVE (request, &write, context, bytes_lend (seen->context));
    GIVE (request, &write, merge, true);
    node->holds = s_shows_commit;
    const scene_call_t *first = scene_send (sim, node, OP_WRITE, write);
    scene_pass (sim, 3);
    scene_reach (sim, sim->held.count > held && first->status == STATUS_NO_NODE,
                 "the commit of a write is under way");
    away->port_closed = false;
    scene_cut (sim, ahead, true);
    scene_pass (sim, DOWN_S);
    bool accepted = s_has_proposal (sim, behind);
    const get_reply_t *later = scene_decide (sim, behind);
    request_t put = scene_value_if ("second", later);
    GIVE (request, &put, field, bytes_text ("second"));
    const scene_call_t *second = scene_wait (sim, scene_send (sim, behind, OP_PUT, put));
    scene_cut (sim, ahead, false);
    node->holds = ahead->holds = NULL;
    if (later->revision == seen->revision)
        scene_check_one (sim, first, second);
    else
        scene_reach (sim, accepted, "a get finds the write only as a proposal");
    scene_wait (sim, first);
    scene_all_work (sim, "all", true);
}

bool ballot_scenes_patch (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_patch);
    plan->settings.large_bytes = LARGE_BYTES;
    return true;
}

static bool s_is_proposal_beyond_slot_0 (const message_t *message)
{
    return scene_is_proposal (message) && message->replicate.slot != 0;
}

static bool s_is_beyond_slot_0 (const message_t *message)
{
    return scene_is_state (message) && message->replicate.slot != 0;
}

static bool s_is_for_slot_1 (const message_t *message)
{
    return scene_is_state (message) && message->replicate.slot == 1;
}

static bool s_is_for_slot_2 (const message_t *message)
{
    return scene_is_state (message) && message->replicate.slot == 2;
}

static bool s_is_proposal_before_slot_2 (const message_t *message)
{
    return scene_is_proposal (message) && message->replicate.slot != 2;
}

static bool s_is_for_slot_2_or_proposal_beyond_slot_0 (const message_t *message)
{
    return s_is_for_slot_2 (message) || s_is_proposal_beyond_slot_0 (message);
}

/*  Sends a put, and waits until the messages that `holds` lets pass have arrived. */
static const scene_call_t *s_begin_put (sim_t *sim, node_t *node, holds_fn *holds, request_t put)
{
    node->holds = holds;
    const scene_call_t *call = scene_send (sim, node, OP_PUT, scene_patient (put));
    scene_pass (sim, 1);
    return call;
}

static void s_play_loser (sim_t *sim)
{
    node_t *loser = scene_fallback (sim, 0), *late = scene_fallback (sim, 1);
    node_t *winner = scene_fallback (sim, 2), *refused = scene_fallback (sim, 3);
    node_t *behind = scene_owner (sim, 2);
    s_stop_repair (sim);
    const get_reply_t *seen =
        scene_ask (sim, loser, OP_PUT, scene_value_if ("old", scene_decide (sim, loser)));
    scene_pass (sim, 1);
    const scene_call_t *lost =
        s_begin_put (sim, loser, s_is_proposal_before_slot_2, scene_value_if ("lost", seen));
    const scene_call_t *waiting =
        s_begin_put (sim, late, s_is_beyond_slot_0, scene_value_if ("late", seen));
    const scene_call_t *won =
        s_begin_put (sim, winner, s_is_for_slot_2, scene_value_if ("won", seen));
    scene_reach (sim, won->status == STATUS_OK, "two owners have chosen a write");
    /* A write-back has no ballots if its look has met an open proposal. */
    const scene_call_t *open = s_begin_put (sim, winner, s_is_for_slot_2_or_proposal_beyond_slot_0,
                                            scene_value_if ("open", &won->reply));
    const scene_call_t *resent =
        s_begin_put (sim, refused, s_is_for_slot_1, scene_again (scene_value_if ("refused", seen)));
    scene_reach (sim,
                 resent->status == STATUS_CHANGED && waiting->status == STATUS_NO_NODE &&
                     s_has_proposal (sim, behind),
                 "the third owner keeps the loser as its proposal after a write-back");
    late->holds = s_is_for_slot_1;
    scene_reach (sim, scene_wait (sim, waiting)->status == STATUS_CHANGED,
                 "the late write has its majority");
    loser->holds = late->holds = winner->holds = refused->holds = NULL;
    scene_wait (sim, lost);
    scene_wait (sim, open);
    if (scene_shows (scene_get (sim, behind), "lost"))
        sim_fail (sim, "linearizable", "two writes on one tag have become data");
    scene_all_work (sim, "all", true);
}

bool ballot_scenes_loser (scenario_t *plan)
{
    scene_plan (plan, 7, 3, s_play_loser);
    return true;
}

/* ---- commits ---- */

typedef enum { ASKS_GET, ASKS_WRITE, ASKS_QUEUED_WRITE, ASKS_COUNT } asks_t;

static bool s_is_commit_beyond_slot_0 (const message_t *message)
{
    return scene_is_commit (message) && message->replicate.slot != 0;
}

static request_t s_decided_get (void)
{
    request_t get = {0};
    GIVE (request, &get, decided, true);
    return scene_patient (get);
}

/*  Stores a value, and sends its conditional delete. Returns the read that the delete rests on. */
static const get_reply_t *s_begin_delete (sim_t *sim, node_t *writer, holds_fn *holds)
{
    scene_ask (sim, writer, OP_PUT, scene_value ("old"));
    scene_pass (sim, 3);
    const get_reply_t *seen = scene_decide (sim, writer);
    request_t delete = {0};
    GIVE (request, &delete, if_unchanged, bytes_lend (seen->tag));
    writer->holds = holds;
    scene_send (sim, writer, OP_DELETE, scene_patient (delete));
    return seen;
}

static unsigned s_count_values (sim_t *sim)
{
    unsigned count = 0;
    for (uint8_t slot = 0; slot < sim->plan.settings.n; slot++)
        count += scene_record (sim, scene_owner (sim, slot)) == SCENE_VALUE;
    return count;
}

/*  Only the commits that `holds` lets pass reach the owners, from the writer and from the asker. */
static void s_ask_beside_commit (sim_t *sim, holds_fn *holds, asks_t asks)
{
    node_t *writer = scene_fallback (sim, 0);
    node_t *asker = asks == ASKS_QUEUED_WRITE ? writer : scene_owner (sim, 0);
    const get_reply_t *seen = s_begin_delete (sim, writer, holds);
    sim_pass (sim, sim->now_us + (asks == ASKS_QUEUED_WRITE ? 400 : 1000000), false);
    asker->holds = holds;
    request_t put = scene_patient (scene_value_if ("late", seen));
    const scene_call_t *call = asks == ASKS_GET ? scene_send (sim, asker, OP_GET, s_decided_get ())
                                                : scene_send (sim, asker, OP_PUT, put);
    status_t report = asks == ASKS_GET ? STATUS_NOT_FOUND : STATUS_CHANGED;
    scene_pass (sim, 1);
    if (call->status == report && s_count_values (sim) > 1)
        sim_fail (sim, "decided-reply", "a reply reports a delete, and a majority has the value");
    writer->holds = asker->holds = NULL;
    scene_reach (sim, scene_wait (sim, call)->status == report, "a reply reports the delete");
    scene_pass (sim, DOWN_S);
}

static void s_ask_in_each_way (sim_t *sim, holds_fn *holds)
{
    s_stop_repair (sim);
    for (asks_t asks = 0; asks < ASKS_COUNT && !sim->failed; asks++)
        s_ask_beside_commit (sim, holds, asks);
    scene_all_work (sim, "all", true);
}

static void s_play_no_commit (sim_t *sim)
{
    s_ask_in_each_way (sim, scene_is_commit);
}

bool ballot_scenes_no_commit (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_no_commit);
    return true;
}

static void s_play_one_commit (sim_t *sim)
{
    s_ask_in_each_way (sim, s_is_commit_beyond_slot_0);
}

bool ballot_scenes_one_commit (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_one_commit);
    return true;
}

static void s_play_lost_commit (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0), *writer = scene_fallback (sim, 0);
    s_begin_delete (sim, writer, scene_is_commit);
    SCENE_AWAIT (sim, 5, sim->held.count > 0, "a delete is chosen");
    node->hung_until_us = UINT64_MAX / 2;
    writer->holds = NULL;
    SCENE_AWAIT (sim, 1, s_count_values (sim) == 0, "the owner has the commit");
    const scene_call_t *get = scene_send (sim, writer, OP_GET, s_decided_get ());
    scene_pass (sim, 1);
    sim_node_fall (sim, writer, FAULT_KILL);
    sim_node_fall (sim, node, FAULT_POWER);
    node->hung_until_us = 0;
    scene_start (sim, node);
    scene_start (sim, writer);
    if (get->status == STATUS_NOT_FOUND && scene_shows (scene_get (sim, node), "old"))
        sim_fail (sim, "decided-reply", "a value is back after a decided get without it");
}

bool ballot_scenes_lost_commit (scenario_t *plan)
{
    scene_plan (plan, 2, 1, s_play_lost_commit);
    plan->settings.hints_bytes = 1;
    return true;
}

/* ---- conditions ---- */

static void s_play_same_context (sim_t *sim)
{
    const node_t *node = scene_owner (sim, 0);
    scene_ask (sim, node, OP_PUT, scene_again (scene_value ("old")));
    const get_reply_t *seen = scene_decide (sim, node);
    scene_ask (sim, node, OP_DELETE, scene_after (seen));
    const scene_call_t *call = scene_send (sim, node, OP_PUT, scene_value_if ("late", seen));
    if (scene_wait (sim, call)->status == STATUS_OK)
        sim_fail (sim, "condition", "a condition holds, although the value was deleted");
}

bool ballot_scenes_same_context (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_same_context);
    return true;
}

/*  Keeps the node's writes from the others, until s_decide_beside ends. */
static void s_isolate (sim_t *sim, node_t *slow)
{
    slow->holds = scene_is_state;
    slow->port_closed = true;
    scene_pass (sim, DOWN_S);
}

/*  Makes a conditional write that misses the put of `value`, which `slow` has got at `sent_us`. */
static void s_decide_beside (sim_t *sim, node_t *slow, const char *value, uint64_t sent_us)
{
    node_t *node = scene_owner (sim, 1);
    request_t get = {0};
    GIVE (request, &get, newest, true);
    GIVE (request, &get, r, 3);
    const get_reply_t *seen = scene_decide (sim, node);
    scene_ask (sim, node, OP_PUT, scene_value_if ("decided", seen));
    scene_reach (sim, !scene_shows (seen, value) && sim->now_us - sent_us < BACKDATING_MS * 900ull,
                 "a write has not read the put just before it");
    slow->holds = NULL;
    slow->port_closed = false;
    scene_pass (sim, DOWN_S);
    if (!scene_shows (scene_ask (sim, node, OP_GET, get), value))
        sim_fail (sim, "one-redis", "a conditional write hides a put that it has not read");
}

static void s_play_renewal (sim_t *sim)
{
    node_t *slow = scene_owner (sim, 0), *node = scene_owner (sim, 1);
    request_t renewal = scene_expiring ((request_t){0}, 3600);
    scene_ask (sim, node, OP_PUT, scene_value ("old"));
    scene_pass (sim, 1);
    s_isolate (sim, slow);
    uint64_t sent_us = sim->now_us;
    scene_ask (sim, slow, OP_PUT, scene_alone (scene_value ("plain")));
    scene_ask (sim, node, OP_EXPIRE, renewal);
    s_decide_beside (sim, slow, "plain", sent_us);

    /* A renewal overrides a short expiry time, which then passes just after the next put. */
    const get_reply_t *seen = scene_decide (sim, node);
    scene_ask (sim, node, OP_EXPIRE, renewal);
    request_t shorten = scene_expiring (scene_after (seen), DOWN_S + 1);
    GIVE (request, &shorten, if_unchanged, bytes_lend (seen->tag));
    GIVE (request, &shorten, merge, true);
    sent_us = sim->now_us + (DOWN_S + 1) * UINT64_C (1000000) - 200000;
    scene_ask (sim, node, OP_WRITE, shorten);
    s_isolate (sim, slow);
    sim_pass (sim, sent_us, false);
    scene_ask (sim, slow, OP_PUT, scene_alone (scene_value ("later")));
    sim_pass (sim, sent_us + 400000, false);
    s_decide_beside (sim, slow, "later", sent_us);
}

bool ballot_scenes_renewal (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_renewal);
    return true;
}

static void s_play_unread (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0), *other = scene_owner (sim, 1);
    change_t change = scene_change ("add", NULL);
    request_t write = scene_changes (&change, 1);
    GIVE (change, &change, amount, 1);
    s_stop_repair (sim);
    node->holds = scene_is_commit;
    scene_ask (sim, node, OP_PUT, scene_alone (scene_value ("100")));
    const get_reply_t *seen = scene_decide (sim, node);
    scene_cut (sim, node, true);
    scene_pass (sim, DOWN_S);
    node->holds = NULL;
    scene_reach (sim, scene_shows (seen, "100") && scene_record (sim, other) != SCENE_VALUE,
                 "a decided get has shown a value that only one owner has");
    GIVE (request, &write, if_unchanged, bytes_lend (seen->tag));
    GIVE (request, &write, context, bytes_lend (seen->context));
    GIVE (request, &write, merge, true);
    status_t status = scene_wait (sim, scene_send (sim, other, OP_WRITE, write))->status;
    scene_reach (sim, status == STATUS_OK || status == STATUS_CHANGED, "the owners judge a write");
    if (status == STATUS_OK && !scene_shows (scene_decide (sim, other), "100"))
        sim_fail (sim, "decided-value", "a decided get shows an increment without its value");
    scene_cut (sim, node, false);
    scene_all_work (sim, "all", true);
}

bool ballot_scenes_unread (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_unread);
    return true;
}
