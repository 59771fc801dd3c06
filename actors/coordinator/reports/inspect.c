/*  inspect.c - see inspect.h. */
#include "inspect.h"
#include "actors/coordinator/rpc.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/pack.h"
#include "actors/coordinator/reply.h"
#include "actors/coordinator/load/memory_budget.h"
#include "actors/coordinator/fence.h"
#include "actors/coordinator/get.h"
#include "core/hash.h"
#include "core/key/key_expiry.h"
#include "core/key/counter_share.h"

constexpr uint64_t RAW_BYTES = 16;
constexpr uint64_t SILENT_US = 250'000; /* A shorter wait for a member says nothing about it. */

static bytes_t s_uint (uint64_t value)
{
    buffer_t buffer;
    buffer_init (&buffer, RAW_BYTES);
    pack_uint (&buffer, value);
    return buffer_take (&buffer);
}

static bytes_t s_bool (bool value)
{
    buffer_t buffer;
    buffer_init (&buffer, RAW_BYTES);
    pack_bool (&buffer, value);
    return buffer_take (&buffer);
}

/*  A state's name: the hash of its bytes, which are canonical. */
static bytes_t s_digest (bytes_t state)
{
    uint8_t data[8];
    bytes_write_number (data, hash_bytes (state), sizeof data);
    buffer_t buffer;
    buffer_init (&buffer, RAW_BYTES);
    pack_bin (&buffer, bytes_view (data, sizeof data));
    return buffer_take (&buffer);
}

/*  Describes a replica's state, if it can be decoded. */
static void s_tell (replica_status_t *replica, bytes_t state)
{
    object_t object;
    if (object_decode (state, &object) != 0)
        return;
    replica->digest = s_digest (state);
    replica->values = s_uint (object_live (&object));
    replica->bytes = s_uint (object_value_bytes (&object));
    replica->tombstone = s_bool (state.size > 0 && object_live (&object) == 0);
    if (object_ends (&object) < UINT64_MAX)
        GIVE (replica_status, replica, ends, object_ends (&object));
    if (key_expiry_time (&object) < UINT64_MAX)
        GIVE (replica_status, replica, key_ends, key_expiry_time (&object));
    size_t max;
    if (object_has_fields (&object))
        GIVE (replica_status, replica, fields, (uint32_t) object_fields (&object, &max));
    int64_t count;
    if (counter_share_sum (&object, bytes_view (NULL, 0), &count))
        GIVE (replica_status, replica, count, count);
    object_clear (&object);
}

static void s_holding (const coordinator_t *self, uint8_t slot, uint64_t node, const char *role,
                       bool reachable, replica_status_t *replica)
{
    GIVE (replica_status, replica, slot, slot);
    GIVE (replica_status, replica, node, reply_node_name (self, node));
    GIVE (replica_status, replica, role, bytes_text (role));
    GIVE (replica_status, replica, reachable, reachable);
    GIVE (replica_status, replica, digest, bytes_view (NULL, 0));
    GIVE (replica_status, replica, values, bytes_view (NULL, 0));
    GIVE (replica_status, replica, bytes, bytes_view (NULL, 0));
    GIVE (replica_status, replica, tombstone, bytes_view (NULL, 0));
}

/*  By slot; within a slot, the owner before the fallbacks. */
static int s_by_slot (const void *a, const void *b)
{
    const replica_status_t *one = a, *other = b;
    if (one->slot != other->slot)
        return one->slot < other->slot ? -1 : 1;
    return bytes_compare (other->role, one->role); /* "owner", then "fallback" */
}

static step_t s_answer (coordinator_t *self, operation_t *operation)
{
    inspect_reply_t inspected = {0};
    const quorum_t *quorum = &operation->quorum;
    replica_status_list_t replicas = {
        .items =
            memory_new (quorum->count + operation->get.holders_count, sizeof (replica_status_t))};
    for (size_t i = 0; i < quorum->count; i++) {
        const attempt_state_t *attempt = &quorum->items[i];
        replica_status_t *replica = &replicas.items[replicas.count++];
        s_holding (self, attempt->slot, attempt->node, "owner", attempt->result != RESULT_DOWN,
                   replica);
        if (attempt->result == RESULT_FOUND || attempt->result == RESULT_ABSENT)
            s_tell (replica, operation->states[i]);
    }
    for (size_t i = 0; i < operation->get.holders_count; i++) {
        const holder_t *holder = &operation->get.holders[i];
        if (holder->state.size == 0 || replicas.count == LIMIT_MEMBERS_COUNT)
            continue;
        replica_status_t *replica = &replicas.items[replicas.count++];
        s_holding (self, holder->slot, holder->node, "fallback", true, replica);
        s_tell (replica, holder->state);
    }
    qsort (replicas.items, replicas.count, sizeof *replicas.items, s_by_slot);
    GIVE (inspect_reply, &inspected, partition, operation->partition);
    GIVE (inspect_reply, &inspected, replicas, replicas);
    REPLY (self, operation, inspect_reply, &inspected, STATUS_OK);
    codec_clear (&inspect_reply_schema, &inspected);
    return STEP_DONE;
}

/*  Asks each owner that was not asked yet, is to be asked anew, or has timed out. */
static void s_ask_owners (coordinator_t *self, operation_t *operation)
{
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *attempt = &operation->quorum.items[i];
        if (attempts_awaits_try (attempt))
            get_ask (self, operation, attempt);
    }
}

/*  Asks each reachable member for its hints of the slots that are not its own. */
static void s_ask_holders (coordinator_t *self, operation_t *operation)
{
    const quorum_t *quorum = &operation->quorum;
    size_t members;
    const member_t *member = ring_members (self->ring, &members);
    operation->get.holders = memory_new (members * quorum->count, sizeof *operation->get.holders);
    for (size_t i = 0; i < members; i++)
        for (size_t k = 0; k < quorum->count; k++) {
            uint64_t node = member[i].node;
            uint8_t slot = quorum->items[k].slot;
            if (quorum->items[k].node == node || !ring_reachable (self->ring, node))
                continue;
            operation->get.holders[operation->get.holders_count++] =
                (holder_t){.node = node, .slot = slot, .pending = true};
            message_t *message = message_new (MESSAGE_read);
            message->read.request = operation->id;
            message->read.slot = slot;
            message->read.hint = true;
            message->read.key = bytes_copy (operation->key.data, operation->key.size);
            rpc_send (self, node, &message);
        }
}

/*  Takes a member's answer about its hint. False if the message is about something else. */
static bool s_take (coordinator_t *self, operation_t *operation, message_t *message)
{
    read_reply_t *reply = &message->read_reply;
    for (size_t i = 0; i < operation->get.holders_count; i++) {
        holder_t *holder = &operation->get.holders[i];
        if (holder->node != message->from.node || holder->slot != reply->slot || !holder->pending)
            continue;
        holder->pending = false;
        object_t object;
        if (reply->result == RESULT_FOUND &&
            memory_budget_request (self, operation, reply->state.size) &&
            object_decode (reply->state, &object) == 0) {
            object_clear (&object);
            memory_budget_keep (self, operation, &holder->state, &reply->state);
        }
        return true;
    }
    return false;
}

/*  Returns the time at which the reply goes out without the silent members. The last third of the
 *  time-out is left for its way to the client. */
static uint64_t s_reply_us (const operation_t *operation)
{
    return operation->deadline_us - (operation->deadline_us - operation->began_us) / 3;
}

static bool s_complete (const operation_t *operation)
{
    for (size_t i = 0; i < operation->get.holders_count; i++)
        if (operation->get.holders[i].pending)
            return false;
    return quorum_outstanding (&operation->quorum) == 0;
}

/*  Reports the silent members to gossip. In a large cluster it probes only its neighbours, so it
 *  may not learn otherwise that the link to a member is dead in one direction. */
static void s_suspect_holders (coordinator_t *self, const operation_t *operation)
{
    uint64_t last = 0;
    for (size_t i = 0; i < operation->get.holders_count; i++) {
        const holder_t *holder = &operation->get.holders[i];
        if (holder->pending && holder->node != last) {
            rpc_suspect (self, holder->node);
            last = holder->node;
        }
    }
}

step_t inspect_begin (coordinator_t *self, operation_t *operation)
{
    quorum_init (&operation->quorum, self->ring, operation->partition, operation->id);
    fence_open (self, operation);
    s_ask_owners (self, operation);
    s_ask_holders (self, operation);
    operation_wake (operation, s_reply_us (operation));
    return s_complete (operation) ? s_answer (self, operation) : STEP_CONTINUE;
}

step_t inspect_reply (coordinator_t *self, operation_t *operation, message_t *message)
{
    bool taken = s_take (self, operation, message) || get_take (self, operation, message);
    s_ask_owners (self, operation);
    if (reply_fail_if_starved (self, operation).done)
        return STEP_DONE;
    return taken && s_complete (operation) ? s_answer (self, operation) : STEP_CONTINUE;
}

step_t inspect_tick (coordinator_t *self, operation_t *operation)
{
    rpc_note_overdue (self, operation);
    for (size_t i = 0; i < operation->get.holders_count; i++)
        operation->get.holders[i].pending &=
            ring_reachable (self->ring, operation->get.holders[i].node);
    s_ask_owners (self, operation);
    operation_wake (operation, s_reply_us (operation));
    if (self->now_us < s_reply_us (operation) && !s_complete (operation))
        return STEP_CONTINUE;
    if (self->now_us - operation->began_us >= SILENT_US)
        s_suspect_holders (self, operation);
    return s_answer (self, operation);
}
