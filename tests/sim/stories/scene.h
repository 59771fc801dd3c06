/*  scene.h - scripted histories, for situations that random faults hardly ever produce.
 *
 *  A *scene* takes the place of a run's clients and faults. It sends each request itself, all for
 *  one key, and decides which node fails when. The seed still draws delays, batches and ids.
 *
 *  Checker `reached`: a scene gets into the situation that it is about. Otherwise, a change
 *  of the product could leave a scene that passes and shows nothing. TigerBeetle's coverage marks
 *  have the same purpose. A scene reports its findings there under the name of the promise. No
 *  branch may pass a check by: if the check needs a condition, scene_reach demands that.
 */
#ifndef CARTWHEEL_SIM_SCENE_H
#define CARTWHEEL_SIM_SCENE_H

#include "simulator/sim_state.h"

/*  A request of a scene. It lasts until the scene ends. */
typedef struct {
    status_t status;   /* STATUS_NO_NODE until its reply */
    get_reply_t reply; /* also that of a write; it borrows from `frame` */
    bytes_t frame;
} scene_call_t;

/*  Makes a plan without faults, with one partition of `n` replicas and a grace of a second. */
void scene_plan (scenario_t *plan, uint32_t nodes, uint8_t n, void (*play) (sim_t *sim));
/*  Plays the plan's scene in the complete cluster. */
void scene_play (sim_t *sim);

/*  These keep and return a pointer for the scene's callbacks. The scene owns what it points to. */
void scene_set_state (sim_t *sim, void *state);
void *scene_state (const sim_t *sim);

/* ---- time ---- */

void scene_pass (sim_t *sim, uint64_t seconds);
/*  Fails `reached` unless `holds`. The sentence says what should be so. */
void scene_reach (sim_t *sim, bool holds, const char *sentence);
/*  Waits until the condition holds, for so many seconds at most, and then calls scene_reach. */
#define SCENE_AWAIT(sim, seconds, condition, sentence)                       \
    do {                                                                     \
        uint64_t until_us_ = (sim)->now_us + (seconds) * UINT64_C (1000000); \
        while (!(sim)->failed && (sim)->now_us < until_us_ && !(condition))  \
            sim_pass ((sim), (sim)->now_us + 50000, false);                  \
        scene_reach ((sim), (condition), (sentence));                        \
    } while (0)

/* ---- requests ---- */

/*  Sends a request, with the scene's key if the op needs one and the request has none. */
const scene_call_t *scene_send (sim_t *sim, const node_t *node, op_t op, request_t request);
/*  Sends a request on another key, as load. Its reply is dropped. */
void scene_offer (sim_t *sim, const node_t *node, op_t op, bytes_t key, request_t request);
/*  Waits for the reply, or for the request's time-out. */
const scene_call_t *scene_wait (sim_t *sim, const scene_call_t *call);
/*  Frees all calls so far, which must have their replies. A long scene needs the room. */
void scene_forget (sim_t *sim);
/*  Sends a request that must succeed, or find no value, and returns its reply. */
const get_reply_t *scene_ask (sim_t *sim, const node_t *node, op_t op, request_t request);

/*  These return requests: a put, a write and a put with the reply's context, and a put on the
 *  reply's tag. */
request_t scene_value (const char *value);
request_t scene_after (const get_reply_t *reply);
request_t scene_value_after (const char *value, const get_reply_t *reply);
request_t scene_value_if (const char *value, const get_reply_t *reply);

/*  Returns a put of a field whose value is its name. */
request_t scene_field (const char *name);
/*  Returns a `write` with these changes, which it borrows. */
request_t scene_changes (change_t *changes, size_t count);
/*  Returns a change of that op. A put has the field's name as its value. */
change_t scene_change (const char *op, const char *field);

/*  These return the request with a ttl, with the scene's put_id, as a resend, with w = 1, and with
 *  the longest time-out. */
request_t scene_expiring (request_t request, uint32_t ttl_s);
request_t scene_named (request_t request);
request_t scene_again (request_t request);
request_t scene_alone (request_t request);
request_t scene_patient (request_t request);

/*  These return the reply to a get of all owners in the node's region, and to a decided get. */
const get_reply_t *scene_get (sim_t *sim, const node_t *node);
const get_reply_t *scene_decide (sim_t *sim, const node_t *node);
bool scene_shows (const get_reply_t *reply, const char *value);
/*  Waits for two writes on one tag, and fails `linearizable` if both succeed. One must. */
void scene_check_one (sim_t *sim, const scene_call_t *one, const scene_call_t *other);
/*  Returns true if a get of all owners shows the field of scene_field. */
bool scene_has_field (sim_t *sim, const node_t *node, const char *name);

/*  Pauses or resumes a kind of background work, as the op `background` names it. */
void scene_work (sim_t *sim, const node_t *node, const char *work, bool runs);
void scene_all_work (sim_t *sim, const char *work, bool runs);

/* ---- regions ---- */

/*  As scene_plan. Node i is in region i modulo `regions`, and the first region has `n` replicas. */
bool scene_plan_regions (scenario_t *plan, uint8_t regions, uint32_t nodes, uint8_t n,
                         void (*play) (sim_t *sim));
/*  Asks for `n` replicas in each region but the first. */
void scene_ask_replicas (sim_t *sim, uint8_t n);
void scene_await_voters (sim_t *sim);

/* ---- nodes ---- */

node_t *scene_owner (sim_t *sim, uint8_t slot);
/*  Returns a node that owns no slot: the first one after `skipped` others. */
node_t *scene_fallback (sim_t *sim, unsigned skipped);
/*  Cuts all links of the node, or mends them. */
void scene_cut (sim_t *sim, const node_t *node, bool cut);
/*  Sets the clock of each node so far from the true time. */
void scene_set_clocks (sim_t *sim, int64_t off_ms);
/*  Starts a node that is down, and gives the others time to notice. */
void scene_start (sim_t *sim, node_t *node);
/*  Kills the node first. */
void scene_restart (sim_t *sim, node_t *node);

/*  Kills, pauses or cuts off a node, which returns by itself after `length_us`. */
typedef enum { SCENE_KILLED, SCENE_PAUSED, SCENE_CUT_OFF } scene_away_t;
void scene_take_away (sim_t *sim, node_t *node, scene_away_t how, uint64_t length_us);
/*  Holds hints and anti-entropy back, or lets them go on. */
void scene_hold_repair (sim_t *sim, bool held);

/*  For `holds` of a node, these select any state, a proposal, and a state that is no vote. */
bool scene_is_state (const message_t *message);
bool scene_is_proposal (const message_t *message);
bool scene_is_commit (const message_t *message);

/*  What a node's store has of the key. */
typedef enum { SCENE_NOTHING, SCENE_TOMBSTONE, SCENE_VALUE } scene_record_t;
scene_record_t scene_record (sim_t *sim, const node_t *node);
/*  Returns true if each owner has such a record. */
bool scene_owners_have (sim_t *sim, scene_record_t record);
bool scene_has_hint (const node_t *node);

#endif
