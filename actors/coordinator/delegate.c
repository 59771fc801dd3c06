/*  delegate.c - see delegate.h. */
#include "delegate.h"

#include "permission.h"
#include "reply.h"

#define EVENTS_COUNT 1000u /* if the request has no limit */

/* ---- to gossip ---- */

step_t delegate_change (coordinator_t *self, operation_t *operation, const request_t *request)
{
    message_t *message = message_new (MESSAGE_admin);
    admin_t *admin = &message->admin;
    const admin_t factor = {.n = (uint8_t) request->admin.n,
                            .regions = request->admin.regions,
                            .deciding = request->admin.deciding};
    codec_copy (&admin_schema, &factor, admin);
    admin->request = operation->id;
    admin->op = operation->op;
    if (operation->deadline_us > self->now_us)
        admin->patience_ms = (uint32_t) ((operation->deadline_us - self->now_us) / 1000);
    if (HAS_ADMIN (request, seed))
        admin->seed = bytes_copy (request->admin.seed.data, request->admin.seed.size);
    admin->merge = HAS (request, request, merge) && request->merge;
    if (HAS_ADMIN (request, action))
        admin->frame = bytes_share (operation->request);
    admin->cancel = request->admin.cancel;
    admin->replicated = HAS_ADMIN (request, replicated) && request->admin.replicated;
    if (HAS_ADMIN (request, node))
        admin->node = bytes_copy (request->admin.node.data, request->admin.node.size);
    effects_send_here (EFFECTS (self), ROLE_GOSSIP, &message);
    return STEP_CONTINUE;
}

step_t delegate_change_reply (coordinator_t *self, operation_t *operation, message_t *message)
{
    const admin_reply_t *reply = &message->admin_reply;
    if (reply->status == STATUS_OK) {
        user_reply_t done = {0}; /* Other ops fill only the head, which all replies share. */
        if (reply->users.size > 0)
            codec_decode_or_empty (&user_reply_schema, reply->users, &done);
        REPLY (self, operation, user_reply, &done, STATUS_OK);
        codec_clear (&user_reply_schema, &done);
    } else if (reply->reason != REASON_NONE)
        reply_send_failure_for (self, operation, reply->reason, "%.*s", (int) reply->message.size,
                                (const char *) reply->message.data);
    else
        reply_send_failure (self, operation, reply->status, "%.*s", (int) reply->message.size,
                            (const char *) reply->message.data);
    return STEP_DONE;
}

step_t delegate_change_tick (coordinator_t *self, operation_t *operation)
{
    if (self->now_us < operation->deadline_us)
        return STEP_CONTINUE;
    return reply_failure (
        self, operation, STATUS_TIMEOUT,
        "the change is not recorded yet, but is in progress; `status` shows when it is "
        "done, and it is safe to ask again");
}

/* ---- to the monitor, the checkpointer or the replica ---- */

bool delegate_handles (op_t op)
{
    return op == OP_BACKUP || op == OP_EVENTS || op == OP_COMPACT || op == OP_SCRUB ||
           op == OP_CHANGES;
}

step_t delegate_send (coordinator_t *self, operation_t *operation, const request_t *request)
{
    message_t *message = message_new (MESSAGE_delegated);
    delegated_t *delegated = &message->delegated;
    delegated->request = operation->id;
    delegated->op = operation->op;
    delegated->since = HAS_ADMIN (request, since) ? request->admin.since : 0;
    delegated->limit = HAS (request, request, limit) ? request->limit : EVENTS_COUNT;
    delegated->deadline_us = operation->deadline_us;
    if (HAS_ADMIN (request, folder))
        delegated->folder = bytes_copy (request->admin.folder.data, request->admin.folder.size);
    delegated->watch = HAS_ADMIN (request, watch) && request->admin.watch;
    delegated->cursor = bytes_copy (request->cursor.data, request->cursor.size);
    bytes_t prefix = request->prefix;
    if (operation->op == OP_CHANGES) {
        /* s_drop_foreign filters by the client's own prefix, which may be longer. */
        operation->field = operation_keep (operation, prefix);
        prefix.size = permission_narrow (operation, &prefix) ? prefix.size : 0;
    }
    delegated->prefix = bytes_copy (prefix.data, prefix.size);
    role_id_t role = operation->op == OP_BACKUP   ? ROLE_CHECKPOINTER
                     : operation->op == OP_EVENTS ? ROLE_MONITOR
                                                  : ROLE_REPLICA;
    effects_send_here (EFFECTS (self), role, &message);
    return STEP_CONTINUE;
}

/*  Removes the changed keys that lack the client's prefix, or that its token may not read. */
static void s_drop_foreign (const operation_t *operation, delegated_reply_t *reply)
{
    size_t kept = 0;
    for (size_t i = 0; i < reply->keys.count; i++) {
        key_name_t key = reply->keys.items[i];
        if (!permission_shows (operation, key.bytes) ||
            !bytes_begin (key.bytes, operation->field)) {
            bytes_clear (&key.bytes);
            continue;
        }
        reply->digests.items[kept] = reply->digests.items[i];
        reply->unchanged.data[kept] = reply->unchanged.data[i];
        reply->keys.items[kept++] = key;
    }
    reply->keys.count = reply->digests.count = reply->unchanged.size = kept;
}

step_t delegate_take_reply (coordinator_t *self, operation_t *operation, message_t *message)
{
    delegated_reply_t *reply = &message->delegated_reply;
    if (reply->status != STATUS_OK)
        return reply_failure (self, operation, reply->status, "%.*s", (int) reply->message.size,
                              (const char *) reply->message.data);
    if (operation->op == OP_BACKUP) {
        backup_reply_t backup_reply = {0};
        GIVE (backup_reply, &backup_reply, bytes, reply->bytes);
        REPLY (self, operation, backup_reply, &backup_reply, STATUS_OK);
        return STEP_DONE;
    }
    if (operation->op == OP_COMPACT) {
        compact_reply_t compacted = {0};
        GIVE (compact_reply, &compacted, percent, reply->percent);
        GIVE (compact_reply, &compacted, before, reply->before);
        GIVE (compact_reply, &compacted, bytes, reply->bytes);
        if (reply->message.size > 0) {
            GIVE (compact_reply, &compacted, note, bytes_lend (reply->message));
            GIVE (compact_reply, &compacted, compressed, reply->compressed);
        }
        REPLY (self, operation, compact_reply, &compacted, STATUS_OK);
        return STEP_DONE;
    }
    if (operation->op == OP_SCRUB) {
        scrub_reply_t scrubbed = {0};
        GIVE (scrub_reply, &scrubbed, percent, reply->percent);
        GIVE (scrub_reply, &scrubbed, bytes, reply->bytes);
        GIVE (scrub_reply, &scrubbed, mended, reply->mended);
        REPLY (self, operation, scrub_reply, &scrubbed, STATUS_OK);
        return STEP_DONE;
    }
    if (operation->op == OP_CHANGES) {
        changes_reply_t page = {0};
        if (operation->user != NULL)
            s_drop_foreign (operation, reply);
        GIVE (changes_reply, &page, keys, reply->keys);
        GIVE (changes_reply, &page, digests, reply->digests);
        GIVE (changes_reply, &page, cursor, bytes_lend (reply->cursor));
        GIVE (changes_reply, &page, missed, reply->missed);
        GIVE (changes_reply, &page, more, reply->more);
        GIVE (changes_reply, &page, unchanged, bytes_lend (reply->unchanged));
        if (operation->user != NULL)
            GIVE (changes_reply, &page, filtered, true);
        REPLY (self, operation, changes_reply, &page, STATUS_OK);
        return STEP_DONE;
    }
    events_reply_t events_reply = {0};
    GIVE (events_reply, &events_reply, events, bytes_lend (reply->events));
    REPLY (self, operation, events_reply, &events_reply, STATUS_OK);
    return STEP_DONE;
}

step_t delegate_tick (coordinator_t *self, operation_t *operation)
{
    if (self->now_us < operation->deadline_us)
        return STEP_CONTINUE;
    return reply_failure (self, operation, STATUS_TIMEOUT,
                          operation->op == OP_BACKUP
                              ? "the backup is not finished yet, but continues; "
                                "ask again with the same `folder` to get its result"
                              : "this node is busy; try again, or raise `timeout`");
}
