/*  test_proposer.c - the votes that count, the order of writes on one key, and abandoned ballots. */
#include "actors/coordinator/coordinator_state.h"
#include "coordinator_rig.h"

#include "core/capabilities.h"
#include "core/key/paxos.h"
#include "messages/patch.h"

static void s_learn (rig_t *rig)
{
    message_t *message = drive_snapshot (&rig->settings, 3);
    message->snapshot.identity.used = CAPABILITIES_KNOWN & ~CAPABILITY_REGIONS;
    for (size_t i = 0; i < message->snapshot.slots.count; i++)
        message->snapshot.slots.items[i] = rig->slots[i];
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

/*  Sends a write with the tag of `read`. Returns the owners' promise, which the caller owns. */
static bytes_t s_ask (rig_t *rig, request_t request, const object_t *read)
{
    GIVE (request, &request, if_unchanged,
          paxos_encode_tag (paxos_tag (read, hash_bytes (request.key), 0)));
    rig_ask (rig, &request);
    bytes_clear (&request.if_unchanged);
    const effect_t *sent = drive_sent (&rig->drive, MESSAGE_replicate, 0);
    if (sent == NULL)
        return bytes_view (NULL, 0);
    const replicate_t *vote = &sent->message->replicate;
    cr_assert (vote->vote && vote->versions.count == 3);
    rig->request = vote->request;
    return bytes_copy (vote->state.data, vote->state.size);
}

static bytes_t s_create (rig_t *rig)
{
    return s_ask (rig, rig_put ("anna"), &(object_t){0});
}

/*  Returns true if this vote completes the promise. */
static bool s_vote (rig_t *rig, uint8_t slot, bytes_t state, status_t status)
{
    message_t *message = message_new (MESSAGE_replicate_reply);
    message->replicate_reply = (replicate_reply_t){.request = rig->request,
                                                   .slot = slot,
                                                   .version = rig->slots[slot].version,
                                                   .status = status,
                                                   .state = bytes_copy (state.data, state.size)};
    rig_from (rig, slot + 1u, message);
    return drive_sent_count (&rig->drive, MESSAGE_dry_mint) == 1;
}

Test (proposer, a_majority_of_ready_slots_is_needed_whatever_w_is)
{
    rig_t rig;
    rig_open (&rig, 3, 1, 1);
    rig_change (&rig, 1, 2, SLOT_REBUILD);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    rig_tick (&rig);
    cr_assert_not (s_vote (&rig, 0, promise, STATUS_OK));
    cr_assert_not (s_vote (&rig, 1, promise, STATUS_OK));
    cr_assert (s_vote (&rig, 2, promise, STATUS_OK));
    bytes_clear (&promise);
    rig_close (&rig);
}

/*  The majority has no versions. A read without a value stands for a context that was pruned. */
Test (proposer, an_increment_needs_the_values_that_its_client_has_read)
{
    static const struct {
        const char *op;
        size_t values;
        bool applies;
    } cases[] = {{"add", 1, false}, {"add", 0, true}, {"delete", 1, true}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        rig_t rig;
        rig_open (&rig, 3, 2, 2);
        s_learn (&rig);
        sibling_t value = {.dot = {7, 1}};
        object_t read = {.context.vv = {&value.dot, 1}, .siblings = {&value, cases[i].values}};
        request_t request = rig_about ("write");
        change_t change = {0};
        GIVE (change, &change, op, bytes_text (cases[i].op));
        GIVE (request, &request, changes, ((change_list_t){&change, 1}));
        GIVE (request, &request, merge, true);
        GIVE (request, &request, context,
              context_seal (&read.context, hash_bytes (request.key), (seen_times_t){0}));
        bytes_t promise = s_ask (&rig, request, &read);
        cr_assert_gt (promise.size, 0);
        s_vote (&rig, 0, promise, STATUS_OK);
        cr_assert_eq (s_vote (&rig, 1, promise, STATUS_OK), cases[i].applies, "case %zu", i);
        bytes_clear (&promise);
        bytes_clear (&request.context);
        rig_close (&rig);
    }
}

Test (proposer, a_vote_from_before_a_rebuild_does_not_count)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    rig_tick (&rig);
    cr_assert_not (s_vote (&rig, 1, promise, STATUS_OK));
    rig_change (&rig, 1, 2, SLOT_READY);
    s_learn (&rig);
    cr_assert_not (s_vote (&rig, 2, promise, STATUS_OK));
    rig_tick (&rig);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 2);
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (proposer, full_disks_refuse_a_put_and_the_next_write_gets_its_turn)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    cr_assert_eq (s_create (&rig).size, 0);
    s_vote (&rig, 0, promise, STATUS_READ_ONLY);
    s_vote (&rig, 1, promise, STATUS_READ_ONLY);
    rig_failure (&rig, "read_only");
    rig_tick (&rig);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 2);
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (proposer, a_malformed_vote_does_not_count)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    cr_assert_not (s_vote (&rig, 0, promise, STATUS_OK));
    cr_assert_not (s_vote (&rig, 1, bytes_text ("garbage"), STATUS_OK));
    cr_assert (s_vote (&rig, 2, promise, STATUS_OK));
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (proposer, a_vote_asks_a_majority_and_avoids_a_late_owner)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (1) | NODE (2));
    s_vote (&rig, 0, promise, STATUS_OK);
    rig_tick (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (3));
    cr_assert (s_vote (&rig, 2, promise, STATUS_OK));
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("get"));
    GIVE (request, &request, key, rig_put ("").key);
    GIVE (request, &request, decided, true);
    rig_ask (&rig, &request);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (1) | NODE (3));
    bytes_clear (&promise);
    rig_close (&rig);
}

/* ---- abandoned ballots ---- */

#define TICKS_MAX 200u

/*  Three owners that merge what they get. */
typedef struct {
    rig_t rig;
    bytes_t states[3];
    uint8_t silent;        /* This slot gets no message. */
    uint8_t no_commits;    /* These slots (a bit each) get nothing but votes. */
    unsigned stores;       /* how many messages have brought a state */
    size_t proposal_bytes; /* of the largest proposal in them */
    size_t sent_bytes;     /* of the states and patches in votes for other nodes */
    bool lacks[3];         /* The slot's last message was a patch that does not fit. */
} owners_t;

static void s_open (owners_t *self)
{
    *self = (owners_t){.silent = 2};
    rig_open (&self->rig, 3, 2, 2);
    s_learn (&self->rig);
}

static void s_close (owners_t *self)
{
    for (size_t slot = 0; slot < 3; slot++)
        bytes_clear (&self->states[slot]);
    rig_close (&self->rig);
}

/*  Merges a state into an owner's, and takes it. */
static void s_store (owners_t *self, uint8_t slot, bytes_t state)
{
    bytes_t merged = object_merge_states (self->states[slot], state);
    bytes_clear (&state);
    if (merged.size == 0)
        return;
    bytes_clear (&self->states[slot]);
    self->states[slot] = merged;
}

/*  Returns the owned state of a message. It is empty if a patch does not fit the owner's state. */
static bytes_t s_expand (const owners_t *self, const replicate_t *replicate)
{
    if (replicate->patched == 0)
        return bytes_share (replicate->state);
    buffer_t state;
    buffer_init (&state, LIMIT_STATE_BYTES);
    if (patch_apply (self->states[replicate->slot], replicate->state, &state) != 0 ||
        hash_bytes (buffer_view (&state)) != replicate->patched)
        buffer_clear (&state);
    return buffer_take (&state);
}

/*  Delivers the states of the last step. Sets the request of each slot that has to answer. */
static void s_deliver (owners_t *self, uint64_t requests[3])
{
    const effect_t *sent;
    for (size_t i = 0; (sent = drive_sent (&self->rig.drive, MESSAGE_replicate, i)); i++) {
        const replicate_t *replicate = &sent->message->replicate;
        object_t object;
        if (replicate->slot == self->silent ||
            (!replicate->vote && (self->no_commits >> replicate->slot & 1)))
            continue;
        requests[replicate->slot] = replicate->request;
        if (replicate->state.size == 0)
            continue;
        self->sent_bytes += replicate->vote && replicate->slot > 0 ? replicate->state.size : 0;
        bytes_t state = s_expand (self, replicate);
        self->lacks[replicate->slot] = state.size == 0;
        cr_assert_eq (object_decode (state, &object), 0);
        if (object.proposal.size > self->proposal_bytes)
            self->proposal_bytes = object.proposal.size;
        object_clear (&object);
        self->stores++;
        s_store (self, replicate->slot, state);
    }
}

static void s_refuse_patch (owners_t *self, uint8_t slot)
{
    message_t *message = message_new (MESSAGE_replicate_reply);
    message->replicate_reply = (replicate_reply_t){.request = self->rig.request,
                                                   .slot = slot,
                                                   .result = RESULT_REFUSED,
                                                   .status = STATUS_NOT_FOUND};
    rig_from (&self->rig, slot + 1u, message);
}

/*  Answers a dry mint with its base and a revision. Returns false if none was just sent. */
static bool s_mint (owners_t *self)
{
    const effect_t *sent = drive_sent (&self->rig.drive, MESSAGE_dry_mint, 0);
    if (sent == NULL)
        return false;
    const dry_mint_t *dry = &sent->message->dry_mint;
    const mint_t *mint = &dry->mint;
    object_t value;
    cr_assert_eq (object_decode (mint->found, &value), 0);
    paxos_revise (&value, hash_bytes (mint->key), mint->looked_ms, dry->ballot_us, dry->write_id);
    message_t *message = message_new (MESSAGE_mint_reply);
    message->mint_reply.request = mint->request;
    message->mint_reply.state = object_encode (&value);
    object_clear (&value);
    rig_from (&self->rig, 1, message);
    return true;
}

/*  Plays the owners until the client has a reply, or for so many ticks. Returns true if it has. */
static bool s_play (owners_t *self, unsigned ticks)
{
    uint64_t requests[3] = {0};
    for (s_deliver (self, requests); !rig_answered (&self->rig); s_deliver (self, requests)) {
        if (s_mint (self))
            continue;
        uint8_t slot = requests[0] ? 0 : requests[1] ? 1 : 2;
        self->rig.request = requests[slot];
        requests[slot] = 0;
        if (self->rig.request != 0 && self->lacks[slot])
            s_refuse_patch (self, slot);
        else if (self->rig.request != 0)
            s_vote (&self->rig, slot, self->states[slot], STATUS_OK);
        else if (ticks-- > 0)
            rig_tick (&self->rig);
        else
            return false;
    }
    return true;
}

static void s_ask_decided (owners_t *self)
{
    request_t request = rig_about ("get");
    GIVE (request, &request, decided, true);
    rig_ask (&self->rig, &request);
}

static void s_expect (owners_t *self, const char *status)
{
    get_reply_t reply;
    cr_assert (s_play (self, TICKS_MAX));
    rig_reply (&self->rig, &get_reply_schema, &reply, status);
    codec_clear (&get_reply_schema, &reply);
}

/*  Returns a state with a value and a revision, which the caller owns. */
static bytes_t s_lock (bytes_t value)
{
    bytes_t plain = drive_state ((uint64_t[]){7}, 1, value);
    object_t object;
    cr_assert_eq (object_decode (plain, &object), 0);
    object.revisions = revisions_add (object.revisions, (revision_tag_t){.revision = 5}, 9);
    bytes_t state = object_encode (&object);
    object_clear (&object);
    bytes_clear (&plain);
    return state;
}

/*  Slots 1 and 2 have promised a ballot, and only slot 2 has its proposal. */
static void s_hide_lock (owners_t *self, ballot_t ballot)
{
    bytes_t lock = s_lock (bytes_text ("mine"));
    s_store (self, 1, paxos_promise (ballot));
    s_store (self, 2, paxos_propose (ballot, lock));
    bytes_clear (&lock);
}

static void s_expect_absent_for_good (owners_t *self)
{
    s_ask_decided (self);
    s_expect (self, "not_found");
    self->silent = 0;
    s_ask_decided (self);
    s_expect (self, "not_found");
}

Test (proposer, a_write_that_a_get_has_missed_never_appears_whatever_the_time_of_its_ballot)
{
    const uint64_t times_us[] = {5, INT64_MAX / 2};
    for (size_t i = 0; i < 2; i++) {
        owners_t owners;
        s_open (&owners);
        s_hide_lock (&owners, (ballot_t){times_us[i], 1});
        s_expect_absent_for_good (&owners);
        s_close (&owners);
    }
}

Test (proposer, a_get_does_not_rely_on_a_closing_proposal_that_is_not_chosen)
{
    owners_t owners;
    s_open (&owners);
    s_hide_lock (&owners, (ballot_t){5, 1});
    bytes_t empty = object_encode (&(object_t){0});
    s_store (&owners, 0, paxos_confirm ((ballot_t){6, 1}, empty));
    s_store (&owners, 1, paxos_promise ((ballot_t){6, 1}));
    s_expect_absent_for_good (&owners);
    bytes_clear (&empty);
    s_close (&owners);
}

Test (proposer, a_get_waits_for_a_running_ballot_and_not_for_the_next_one)
{
    owners_t owners;
    s_open (&owners);
    s_hide_lock (&owners, (ballot_t){5, 1});
    s_ask_decided (&owners);
    cr_assert_not (s_play (&owners, 3));
    bytes_t lock = s_lock (bytes_text ("mine"));
    s_store (&owners, 1, paxos_commit ((ballot_t){5, 1}, lock));
    s_store (&owners, 1, paxos_promise ((ballot_t){6, 1}));
    s_expect (&owners, "ok");
    cr_assert_eq (owners.proposal_bytes, 0);
    bytes_clear (&lock);
    s_close (&owners);
}

/*  Returns a state with a value that expires, which the caller owns. */
static bytes_t s_lease (uint64_t counter, uint64_t ends_ms)
{
    dot_t made = {.actor = 7, .counter = counter};
    sibling_t value = {.dot = made, .value = bytes_text ("mine"), .ends = ends_ms};
    return object_encode (&(object_t){.context.vv = {&made, 1}, .siblings = {&value, 1}});
}

/*  The answers are late, and the value expires meanwhile, unless it is renewed. In the second pass,
 *  they are those to the get's own proposal. */
Test (proposer, a_get_does_not_miss_a_renewal_between_its_look_and_the_expiry)
{
    for (unsigned row = 0; row < 4; row++) {
        bool renewed = row & 1, closes = row & 2;
        owners_t owners;
        uint64_t requests[3] = {0};
        s_open (&owners);
        uint64_t ends_ms = owners.rig.drive.wall_ms + 60000;
        s_store (&owners, 0, s_lease (1, ends_ms));
        s_store (&owners, 1, s_lease (1, ends_ms));
        if (closes)
            s_store (&owners, 1, paxos_promise ((ballot_t){5, 1}));
        s_ask_decided (&owners);
        for (s_deliver (&owners, requests); closes && owners.stores <= 2;) {
            owners.rig.request = requests[0];
            s_vote (&owners.rig, 0, owners.states[0], STATUS_OK);
            s_vote (&owners.rig, 1, owners.states[1], STATUS_OK);
            if (drive_sent_count (&owners.rig.drive, MESSAGE_replicate) == 0)
                rig_tick (&owners.rig);
            s_deliver (&owners, requests);
        }
        owners.rig.request = requests[0];
        s_vote (&owners.rig, 0, owners.states[0], STATUS_OK);
        owners.rig.drive.wall_ms = ends_ms;
        s_vote (&owners.rig, 1, owners.states[1], STATUS_OK);
        if (renewed)
            s_store (&owners, 1, s_lease (2, 2 * ends_ms));
        s_expect (&owners, renewed ? "ok" : "not_found");
        s_close (&owners);
    }
}

Test (proposer, a_get_ends_although_promises_without_a_commit_keep_coming)
{
    owners_t owners;
    s_open (&owners);
    uint64_t us = 1;
    s_store (&owners, 1, paxos_promise ((ballot_t){us, 1}));
    s_ask_decided (&owners);
    while (!s_play (&owners, 1))
        s_store (&owners, 1, paxos_promise ((ballot_t){++us, 1}));
    get_reply_t reply;
    rig_reply (&owners.rig, &get_reply_schema, &reply, "not_found");
    codec_clear (&get_reply_schema, &reply);
    s_close (&owners);
}

Test (proposer, on_slow_disks_a_get_closes_only_a_ballot_that_is_old)
{
    owners_t owners;
    s_open (&owners);
    ((coordinator_t *) owners.rig.drive.core)->vote_us = 60000000;
    s_hide_lock (&owners, (ballot_t){owners.rig.drive.wall_ms * 1000, 1});
    s_ask_decided (&owners);
    s_expect (&owners, "timeout");
    cr_assert_eq (owners.stores, 0);
    owners.rig.drive.wall_ms += 2000;
    s_expect_absent_for_good (&owners);
    s_close (&owners);
}

Test (proposer, a_get_of_an_absent_key_stores_nothing)
{
    owners_t owners;
    s_open (&owners);
    s_expect_absent_for_good (&owners);
    cr_assert_eq (owners.stores, 0);
    s_close (&owners);
}

Test (proposer, a_refused_write_closes_its_ballot_without_a_second_copy_of_the_value)
{
    static const uint8_t large[1000];
    owners_t owners;
    s_open (&owners);
    bytes_t lock = s_lock (bytes_view (large, sizeof large));
    for (uint8_t slot = 0; slot < 3; slot++)
        s_store (&owners, slot, paxos_commit ((ballot_t){5, 1}, lock));
    bytes_t promise = s_create (&owners.rig);
    s_expect (&owners, "changed");
    cr_assert_lt (owners.proposal_bytes, sizeof large);
    owners.stores = 0;
    s_ask_decided (&owners);
    s_expect (&owners, "ok");
    cr_assert_eq (owners.stores, 0);
    bytes_clear (&promise);
    bytes_clear (&lock);
    s_close (&owners);
}

Test (proposer, a_proposal_travels_whole_only_to_an_owner_that_lacks_its_base)
{
    static const uint8_t large[4000];
    bytes_t lock = s_lock (bytes_view (large, sizeof large));
    for (uint8_t holders = 1; holders <= 2; holders++) {
        owners_t owners;
        s_open (&owners);
        for (uint8_t slot = 0; slot < holders; slot++)
            s_store (&owners, slot, paxos_commit ((ballot_t){5, 1}, lock));
        s_store (&owners, 1, paxos_promise ((ballot_t){6, 1}));
        s_ask_decided (&owners);
        s_expect (&owners, "ok");
        cr_assert (holders == 1 ? owners.sent_bytes > sizeof large : owners.sent_bytes < 200);
        s_close (&owners);
    }
    bytes_clear (&lock);
}

Test (proposer, an_abandoned_proposal_is_committed_without_a_client)
{
    owners_t owners;
    s_open (&owners);
    bytes_t value = object_encode (&(object_t){0});
    s_store (&owners, 0, paxos_propose ((ballot_t){1, 1}, value));
    message_t *message = message_new (MESSAGE_decide);
    message->decide.key = rig_put ("").key;
    drive_message (&owners.rig.drive, 0, ROLE_REPLICA, message);
    cr_assert_not (s_play (&owners, 100));
    object_t object;
    cr_assert (object_decode (owners.states[0], &object) == 0 && object.proposal.size == 0);
    object_clear (&object);
    bytes_clear (&value);
    s_close (&owners);
}

/* ---- replies that rest on another's write ---- */

static bool s_has_revision (const owners_t *self, uint8_t slot)
{
    object_t object;
    cr_assert_eq (object_decode (self->states[slot], &object), 0);
    bool has = object.revisions.size > 0;
    object_clear (&object);
    return has;
}

/*  Slots 0 and 1 have accepted a write, whose coordinator has crashed. */
static void s_abandon_lock (owners_t *self, bool has_one_commit)
{
    bytes_t lock = s_lock (bytes_text ("mine"));
    for (uint8_t slot = 0; slot < 2; slot++)
        s_store (self, slot, paxos_propose ((ballot_t){5, 1}, lock));
    if (has_one_commit)
        s_store (self, 0, paxos_commit ((ballot_t){5, 1}, lock));
    bytes_clear (&lock);
}

Test (proposer, a_get_or_a_refusal_waits_until_a_majority_has_its_revision_as_data)
{
    for (unsigned row = 0; row < 8; row++) {
        bool has_one_commit = row & 1, writes = row & 2, stores = row & 4;
        owners_t owners;
        s_open (&owners);
        s_abandon_lock (&owners, has_one_commit);
        owners.no_commits = stores ? 0 : 1u << 1;
        request_t resend = rig_put ("anna"); /* It begins with a look. */
        GIVE (request, &resend, if_unchanged, paxos_encode_tag ((revision_tag_t){0}));
        GIVE (request, &resend, put_id, bytes_text ("sixteen bytes id"));
        GIVE (request, &resend, again, true);
        if (writes)
            rig_ask (&owners.rig, &resend);
        else
            s_ask_decided (&owners);
        bytes_clear (&resend.if_unchanged);
        cr_assert (s_play (&owners, TICKS_MAX), "row %u", row);
        bool is_stored = s_has_revision (&owners, 0) && s_has_revision (&owners, 1);
        cr_assert (is_stored || !stores, "row %u", row);
        if (is_stored)
            s_expect (&owners, writes ? "changed" : "ok");
        else
            s_expect (&owners, writes ? "unavailable" : "timeout");
        s_close (&owners);
    }
}

Test (proposer, a_get_answers_at_its_first_look_if_the_owners_agree_on_the_revision)
{
    owners_t owners;
    s_open (&owners);
    bytes_t lock = s_lock (bytes_text ("mine"));
    for (uint8_t slot = 0; slot < 2; slot++)
        s_store (&owners, slot, paxos_commit ((ballot_t){5, 1}, lock));
    s_store (&owners, 0, drive_state ((uint64_t[]){8}, 1, bytes_text ("plain")));
    owners.no_commits = 7;
    s_ask_decided (&owners);
    cr_assert (s_play (&owners, 0));
    s_expect (&owners, "ok");
    bytes_clear (&lock);
    s_close (&owners);
}

/* ---- busy keys ---- */

#define BUSY_COUNT 40u

/*  Returns the ballots and revisions of slot 0. The result borrows from that state. */
static object_t s_ballots (const owners_t *self)
{
    object_t object;
    cr_assert_eq (object_decode (self->states[0], &object), 0);
    object_t ballots = ballot_keep (&object);
    object_clear (&object);
    return ballots;
}

static void s_write (owners_t *self)
{
    object_t ballots = s_ballots (self);
    request_t request = rig_put ("anna");
    GIVE (request, &request, if_unchanged,
          paxos_encode_tag (paxos_tag (&ballots, hash_bytes (request.key), 0)));
    rig_ask (&self->rig, &request);
    bytes_clear (&request.if_unchanged);
    s_expect (self, "ok");
}

/*  A get would have to close it by a write, for which a full disk has no room. */
Test (proposer, a_busy_key_is_left_without_an_open_promise)
{
    owners_t owners;
    s_open (&owners);
    for (unsigned i = 0; i < BUSY_COUNT; i++) {
        s_write (&owners);
        object_t ballots = s_ballots (&owners);
        cr_assert (paxos_is_closed (&ballots, ballot_promised (&ballots)), "after write %u", i);
    }
    s_close (&owners);
}

/*  Folders of 0.13.0 may have such a commit, and a proposal under its promise. */
Test (proposer, a_get_closes_a_promise_that_came_with_a_commit)
{
    owners_t owners;
    s_open (&owners);
    bytes_t lock = s_lock (bytes_text ("mine"));
    object_t commit = {.accepted_us = 5, .accepted_id = 1, .promise_us = 5, .promise_id = 2};
    for (uint8_t slot = 0; slot < 3; slot++)
        s_store (&owners, slot, object_encode (&commit));
    s_store (&owners, 2, paxos_propose (ballot_promised (&commit), lock));
    s_expect_absent_for_good (&owners);
    bytes_clear (&lock);
    s_close (&owners);
}
