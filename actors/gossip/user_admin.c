/*  user_admin.c - see user_admin.h. */
#include "user_admin.h"

#include <stdlib.h>

#include "admin_reply.h"
#include "core/hash.h"
#include "core/secret_change.h"
#include "hello.h"
#include "messages/certificate.h"
#include "messages/memory.h"
#include "messages/request.h"

#define NO_USER "there is no such user; see `cartwheel user list`"

static bool s_asks (const request_t *request, const char *action)
{
    return bytes_equal (request->action, bytes_text (action));
}

/*  Sends the reply to the coordinator, and clears it. */
static void s_reply (uint64_t request, user_reply_t *reply, effects_t *effects)
{
    message_t *message = message_new (MESSAGE_admin_reply);
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    codec_encode (&user_reply_schema, reply, &buffer);
    codec_clear (&user_reply_schema, reply);
    message->admin_reply =
        (admin_reply_t){.request = request, .status = STATUS_OK, .users = buffer_take (&buffer)};
    effects_send_here (effects, ROLE_COORDINATOR, &message);
}

/*  Returns the newest token of the same user. `count` gets the number of that user's tokens. */
static const user_row_t *s_newest (const user_table_t *table, const user_row_t *token,
                                   uint32_t *count)
{
    *count = 0;
    for (size_t i = 0; i < table->tokens; i++) {
        const user_row_t *row = &table->rows.items[i];
        *count += row->user == token->user;
        if (row->user == token->user && row->serial >= token->serial)
            token = row;
    }
    return token;
}

static int s_by_name (const void *a, const void *b)
{
    return bytes_compare (((const user_status_t *) a)->name, ((const user_status_t *) b)->name);
}

static void s_list (const user_table_t *table, uint64_t request, effects_t *effects)
{
    user_status_list_t users = {.items = memory_new (table->tokens, sizeof (user_status_t))};
    for (size_t i = 0; i < table->tokens; i++) {
        const user_row_t *row = &table->rows.items[i];
        user_status_t user = {0};
        uint32_t count;
        if (s_newest (table, row, &count) != row)
            continue;
        GIVE (user_status, &user, name, row->name);
        GIVE (user_status, &user, role, bytes_text (user_role_name (row->role)));
        GIVE (user_status, &user, prefixes, row->prefixes);
        GIVE (user_status, &user, tokens, count);
        codec_copy (&user_status_schema, &user, &users.items[users.count++]);
    }
    qsort (users.items, users.count, sizeof *users.items, s_by_name);
    user_reply_t reply = {0};
    GIVE (user_reply, &reply, users, users);
    s_reply (request, &reply, effects);
}

/* ---- changes: each returns NULL, or why it is refused ---- */

/*  The user's id is the hash of its first key, so a repeat at another node makes the same row. */
static const char *s_add (gossip_t *self, const request_t *request)
{
    user_row_t row = {.key = request->public_key,
                      .user = hash_bytes (request->public_key),
                      .name = request->name,
                      .prefixes = request->prefixes};
    size_t size = 0;
    while (row.role < USER_ROLES &&
           !bytes_equal (request->role, bytes_text (user_role_name (row.role))))
        row.role++;
    for (size_t i = 0; i < row.prefixes.count; i++)
        size += row.prefixes.items[i].bytes.size;
    if (row.role == USER_ROLES)
        return "role: read, write, monitor or operator is needed";
    if (row.prefixes.count > 0 && user_row_subscribes (&row))
        return "prefixes: only the roles read and write have them";
    if (size > LIMIT_PREFIXES_BYTES)
        return "prefixes: together they may have at most 512 bytes";
    user_sync_write (self, row);
    return NULL;
}

/*  Returns why no further token may be issued, or NULL. Rows of the former secret do not count,
 *  because a change of the secret needs a new token for each user. */
static const char *s_limit (const user_sync_t *users)
{
    const user_row_list_t *rows = &users->table.rows;
    size_t tokens = 0, removals = 0;
    for (size_t i = 0; i < rows->count && rows->count >= LIMIT_TOKENS_COUNT; i++) {
        const user_row_t *row = &rows->items[i];
        if (user_row_is_signed (row, users->keyring.former_row_key))
            continue;
        tokens += row->kind == USER_TOKEN;
        removals += row->kind == USER_REMOVAL && row->serial == 0;
    }
    if (tokens >= LIMIT_TOKENS_COUNT)
        return "the cluster has 1024 tokens; remove some with `cartwheel user remove`";
    if (tokens + removals >= LIMIT_USER_ROWS_COUNT / 4 || rows->count >= USER_TABLE_FULL_COUNT)
        return "the cluster has issued 4096 tokens under this secret; change the secret";
    return NULL;
}

static const char *s_issue (gossip_t *self, const request_t *request)
{
    const user_table_t *table = &self->users.table;
    const user_row_list_t tokens = user_table_tokens (table);
    const user_row_t *named = NULL, *known = user_table_find (&tokens, request->public_key);
    uint8_t key[LIMIT_PUBLIC_KEY_BYTES];
    uint32_t count;
    if (certificate_decode (request->public_key, key) != 0)
        return "public_key: a key in Z85 is needed";
    if (known != NULL)
        return bytes_equal (known->name, request->name) ? NULL : "public_key: another user has it";
    const char *limit = s_limit (&self->users);
    if (limit != NULL)
        return limit;
    for (size_t i = 0; i < tokens.count; i++) {
        if (!bytes_equal (tokens.items[i].name, request->name))
            continue;
        if (named != NULL && named->user != tokens.items[i].user)
            return "two nodes have each added a user of this name; remove it, and add it again";
        named = &tokens.items[i];
    }
    if (s_asks (request, "add"))
        return named ? "this user exists; `cartwheel user rotate` gives it another token"
                     : s_add (self, request);
    if (named == NULL)
        return NO_USER;
    user_row_t row = *s_newest (table, named, &count);
    row.key = request->public_key;
    row.serial++;
    user_sync_write (self, row);
    return NULL;
}

static const char *s_remove (gossip_t *self, bytes_t name, bool keeps_newest)
{
    const user_table_t *table = &self->users.table;
    user_row_list_t removals = {0};
    bool known = false;
    for (size_t i = 0; i < (keeps_newest ? table->tokens : table->rows.count); i++) {
        const user_row_t *row = &table->rows.items[i];
        user_row_t removal = {.kind = USER_REMOVAL, .user = row->user, .name = name};
        uint32_t count;
        if (!bytes_equal (row->name, name))
            continue;
        known = true;
        if (keeps_newest)
            removal.key = row->key;
        if (!keeps_newest || s_newest (table, row, &count) != row)
            user_rows_append (&removals, &removal);
    }
    for (size_t i = 0; i < removals.count; i++)
        user_sync_write (self, removals.items[i]);
    user_rows_shift (&removals, removals.count);
    return known ? NULL : NO_USER;
}

static const char *s_change_user (gossip_t *self, const request_t *request, effects_t *effects)
{
    bool issues = s_asks (request, "add") || s_asks (request, "rotate");
    if (!issues && !s_asks (request, "remove") && !s_asks (request, "remove_old"))
        return "action: add, rotate, remove, remove_old or list is needed";
    if (!s_asks (request, "add") &&
        (HAS (request, request, role) || HAS (request, request, prefixes)))
        return "role, prefixes: only `add` takes them";
    bool plain = request->name.size > 0;
    for (size_t i = 0; i < request->name.size; i++)
        plain = plain && request->name.data[i] > ' ' && request->name.data[i] <= '~';
    if (!plain)
        return "name: ASCII letters, digits and punctuation are needed";
    const char *refusal = issues ? s_issue (self, request)
                                 : s_remove (self, request->name, s_asks (request, "remove_old"));
    if (refusal != NULL)
        return refusal;
    effects_log (effects, LEVEL_NOTICE, "an operator has changed the user %.*s: %.*s",
                 HELLO_TEXT (request->name), HELLO_TEXT (request->action));
    user_sync_spread (self, effects);
    return NULL;
}

/*  Carries out the op `secret`. `check` needs no work here: coordinator/permission.c decides it. */
static const char *s_change_stage (gossip_t *self, const request_t *request)
{
    key_stage_t stage = s_asks (request, "switch")  ? KEYS_SWITCHED
                        : s_asks (request, "close") ? KEYS_FINISHED
                                                    : KEYS_NONE;
    if (stage == KEYS_NONE && !s_asks (request, "check"))
        return "action: check, switch or close is needed";
    if (stage > self->users.keyring.stage + 1u)
        return "action: `switch` must come before `close`";
    if (stage > self->users.keyring.stage)
        user_sync_write (self, secret_change_row (&self->users.keyring, stage));
    return NULL;
}

/* ---- requests ---- */

static void s_take (gossip_t *self, const admin_t *admin, const request_t *request,
                    effects_t *effects)
{
    user_admin_t *own = &self->user_admin;
    bool user = admin->op == OP_USER;
    const char *refusal =
        user ? s_change_user (self, request, effects) : s_change_stage (self, request);
    if (refusal != NULL) {
        admin_reply (admin->request, STATUS_BAD_REQUEST, refusal, effects);
        return;
    }
    own->waiting[own->count].request = admin->request;
    own->waiting[own->count++].until_us =
        user ? self->now_us + (uint64_t) admin->patience_ms * 1000 * 3 / 4 : 0;
}

void user_admin_take (gossip_t *self, const admin_t *admin, effects_t *effects)
{
    char why[LIMIT_SENTENCE_BYTES];
    request_t request;
    request_decode (admin->frame, &request, why, sizeof why); /* the coordinator has checked it */
    if (self->users.keyring.stage == KEYS_NONE)
        admin_reply (
            admin->request, STATUS_BAD_REQUEST,
            "this node has no secret, so it has no users; security.md says how to secure a cluster",
            effects);
    else if (!self->users.confirmed || gossip_cluster (self) == 0 || gossip_has_left (self))
        admin_reply_for (
            admin->request, REASON_ASK_ANOTHER,
            "this node has not compared its users with a member; try again, or ask another",
            effects);
    else if (admin->op == OP_USER && s_asks (&request, "list"))
        s_list (&self->users.table, admin->request, effects);
    else if (self->user_admin.count == USER_ADMIN_WAITING_COUNT)
        admin_reply (admin->request, STATUS_OVERLOADED,
                     "many changes of users are under way; try again", effects);
    else
        s_take (self, admin, &request, effects);
    request_clear (&request);
}

/*  Lists the members that may lack a change. Returns true if one of them may still answer. */
static bool s_find_pending (const gossip_t *self, user_reply_t *reply)
{
    label_list_t pending = {.items = memory_new (self->detector.count, sizeof (label_t))};
    bool awaited = false;
    for (size_t i = 0; i < self->detector.count; i++) {
        const watched_peer_t *peer = &self->detector.items[i];
        const member_t *member = cluster_state_member (&self->table, peer->node);
        if (member == NULL || user_sync_agrees (self, peer->node))
            continue;
        pending.items[pending.count++].name = bytes_lend (member->name);
        awaited |= peer->reachable || !peer->settled;
    }
    GIVE (user_reply, reply, pending, pending);
    return awaited;
}

void user_admin_tick (gossip_t *self, effects_t *effects)
{
    user_admin_t *own = &self->user_admin;
    for (size_t i = own->count; self->users.unsaved.count == 0 && i-- > 0;) {
        user_reply_t reply = {0};
        if (own->waiting[i].until_us > 0 && s_find_pending (self, &reply) &&
            self->now_us < own->waiting[i].until_us) {
            codec_clear (&user_reply_schema, &reply);
            continue;
        }
        s_reply (own->waiting[i].request, &reply, effects);
        own->waiting[i] = own->waiting[--own->count];
    }
}

uint64_t user_admin_wake (const gossip_t *self)
{
    uint64_t wake_us = UINT64_MAX;
    for (size_t i = 0; self->users.unsaved.count == 0 && i < self->user_admin.count; i++)
        if (self->user_admin.waiting[i].until_us < wake_us)
            wake_us = self->user_admin.waiting[i].until_us;
    return wake_us;
}
