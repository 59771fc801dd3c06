/*  user_admin.c - see user_admin.h. */
#include "user_admin.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "actors/gossip/admin_reply.h"
#include "core/hash.h"
#include "core/secret_change.h"
#include "actors/gossip/hello.h"
#include "messages/certificate.h"
#include "messages/memory.h"
#include "messages/request.h"

#define NO_USER "there is no such user; see `cartwheel user list`"

static bool s_asks (const request_t *request, const char *action)
{
    return bytes_equal (request->admin.action, bytes_text (action));
}

/*  Sends the reply to the coordinator, and clears it. */
static void s_reply (gossip_t *self, uint64_t request, user_reply_t *reply)
{
    message_t *message = message_new (MESSAGE_admin_reply);
    bytes_t users = codec_encode_or_empty (&user_reply_schema, reply, SIZE_MAX);
    codec_clear (&user_reply_schema, reply);
    message->admin_reply = (admin_reply_t){.request = request, .status = STATUS_OK, .users = users};
    effects_send_here (EFFECTS (self), ROLE_COORDINATOR, &message);
}

/*  Orders the tokens of a user by age. Its placeholder comes first. */
static int s_by_age (const void *a, const void *b)
{
    const user_row_t *one = a, *other = b;
    int order = user_row_is_placeholder (other) - user_row_is_placeholder (one);
    if (order == 0)
        order = (one->serial > other->serial) - (one->serial < other->serial);
    return order != 0 ? order : bytes_compare (one->key, other->key);
}

/*  Returns the newest token of the same user. */
static const user_row_t *s_newest (const user_table_t *table, const user_row_t *token)
{
    for (size_t i = 0; i < table->tokens; i++) {
        const user_row_t *row = &table->rows.items[i];
        if (row->user == token->user && s_by_age (row, token) >= 0)
            token = row;
    }
    return token;
}

/* ---- the list ---- */

static int s_by_name (const void *a, const void *b)
{
    return bytes_compare (((const user_status_t *) a)->name, ((const user_status_t *) b)->name);
}

/*  Returns the status of each token of the user, the oldest first. The caller frees the items. */
static token_status_list_t s_describe_tokens (const gossip_t *self, uint64_t user)
{
    const user_table_t *table = &self->users.table;
    user_row_list_t own = {0};
    for (size_t i = 0; i < table->tokens; i++)
        if (table->rows.items[i].user == user && !user_row_is_placeholder (&table->rows.items[i]))
            user_rows_append (&own, &table->rows.items[i]);
    if (own.count > 1)
        qsort (own.items, own.count, sizeof *own.items, s_by_age);
    token_status_list_t uses = {.items = memory_new (own.count, sizeof (token_status_t))};
    for (; uses.count < own.count; uses.count++) {
        const user_row_t *row = &own.items[uses.count];
        token_status_t *status = &uses.items[uses.count];
        uint64_t used_ms = last_use_find (self, row->key);
        if (used_ms > 0)
            GIVE (token_status, status, used, used_ms);
        GIVE (token_status, status, former,
              user_row_is_signed (row, self->users.keyring.former_row_key));
    }
    user_rows_shift (&own, own.count);
    return uses;
}

static void s_list (const gossip_t *self, user_reply_t *reply)
{
    const user_table_t *table = &self->users.table;
    user_status_list_t users = {.items = memory_new (table->tokens, sizeof (user_status_t))};
    for (size_t i = 0; i < table->tokens; i++) {
        const user_row_t *row = &table->rows.items[i];
        user_status_t user = {0};
        if (s_newest (table, row) != row)
            continue;
        token_status_list_t uses = s_describe_tokens (self, row->user);
        GIVE (user_status, &user, name, row->name);
        GIVE (user_status, &user, role, bytes_text (user_role_name (row->role)));
        GIVE (user_status, &user, prefixes, row->prefixes);
        GIVE (user_status, &user, tokens, (uint32_t) uses.count);
        GIVE (user_status, &user, uses, uses);
        codec_copy (&user_status_schema, &user, &users.items[users.count++]);
        free (uses.items);
    }
    qsort (users.items, users.count, sizeof *users.items, s_by_name);
    GIVE (user_reply, reply, users, users);
}

/* ---- changes: each returns NULL, or why it is refused ---- */

static const char *s_remove (gossip_t *self, bytes_t name, bool keeps_newest)
{
    const user_table_t *table = &self->users.table;
    user_row_list_t removals = {0};
    bool known = false;
    for (size_t i = 0; i < (keeps_newest ? table->tokens : table->rows.count); i++) {
        const user_row_t *row = &table->rows.items[i];
        user_row_t removal = {.kind = USER_REMOVAL, .user = row->user, .name = name};
        if (!bytes_equal (row->name, name))
            continue;
        known = true;
        if (keeps_newest)
            removal.key = row->key;
        if (!keeps_newest || s_newest (table, row) != row)
            user_rows_append (&removals, &removal);
    }
    for (size_t i = 0; i < removals.count; i++)
        user_sync_write (self, removals.items[i]);
    user_rows_shift (&removals, removals.count);
    return known ? NULL : NO_USER;
}

/*  The user's id is the hash of its first key, so a repeat at another node makes the same row.
 *  With `replaces`, a user of this name has no token left, and is removed. */
static const char *s_add (gossip_t *self, const request_t *request, bool replaces)
{
    user_row_t row = {.key = request->admin.public_key,
                      .user = hash_bytes (request->admin.public_key),
                      .name = request->admin.name,
                      .prefixes = request->prefixes,
                      .addresses = request->admin.addresses};
    size_t size = 0;
    while (row.role < USER_ROLES &&
           !bytes_equal (request->admin.role, bytes_text (user_role_name (row.role))))
        row.role++;
    for (size_t i = 0; i < row.prefixes.count; i++)
        size += row.prefixes.items[i].bytes.size;
    if (row.role == USER_ROLES)
        return "role: read, write, monitor or operator is needed";
    if (row.prefixes.count > 0 && user_row_subscribes (&row))
        return "prefixes: only the roles read and write have them";
    if (size > LIMIT_PREFIXES_BYTES)
        return "prefixes: together they may have at most 512 bytes";
    if (replaces)
        s_remove (self, request->admin.name, false);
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
        tokens += row->kind == USER_TOKEN && !user_row_is_placeholder (row);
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
    const user_row_t *named = NULL, *known = user_table_find (&tokens, request->admin.public_key);
    uint8_t key[LIMIT_PUBLIC_KEY_BYTES];
    if (certificate_decode (request->admin.public_key, key) != 0)
        return "public_key: a key in Z85 is needed";
    if (known != NULL)
        return bytes_equal (known->name, request->admin.name) ? NULL
                                                              : "public_key: another user has it";
    const char *limit = s_limit (&self->users);
    if (limit != NULL)
        return limit;
    for (size_t i = 0; i < tokens.count; i++) {
        if (!bytes_equal (tokens.items[i].name, request->admin.name))
            continue;
        if (named != NULL && named->user != tokens.items[i].user)
            return "two nodes have each added a user of this name; remove it, and add it again";
        named = &tokens.items[i];
    }
    if (s_asks (request, "add") && named && !user_row_is_placeholder (s_newest (table, named)))
        return "this user exists; `cartwheel user rotate` gives it another token";
    if (s_asks (request, "add"))
        return s_add (self, request, named != NULL);
    if (named == NULL)
        return NO_USER;
    user_row_t row = *s_newest (table, named);
    row.key = request->admin.public_key;
    row.addresses = request->admin.addresses;
    row.serial++;
    user_sync_write (self, row);
    return NULL;
}

static const char *s_import (gossip_t *self, const request_t *request)
{
    user_rows_t record;
    if (codec_decode (&user_rows_schema, request->object, &record, NULL) != 0)
        return "object: it is missing or damaged; send it as the action `export` has returned it";
    user_sync_restore (self, &record.rows);
    codec_clear (&user_rows_schema, &record);
    effects_log (EFFECTS (self), LEVEL_NOTICE, "an operator has restored users from a backup");
    user_sync_spread (self);
    return NULL;
}

static const char *s_change_user (gossip_t *self, const request_t *request)
{
    if (s_asks (request, "import"))
        return s_import (self, request);
    if (HAS (request, request, object))
        return "object: only `import` takes it";
    bool issues = s_asks (request, "add") || s_asks (request, "rotate");
    if (!issues && !s_asks (request, "remove") && !s_asks (request, "remove_old"))
        return "action: add, rotate, remove, remove_old, list, export or import is needed";
    if (!s_asks (request, "add") && (HAS_ADMIN (request, role) || HAS (request, request, prefixes)))
        return "role, prefixes: only `add` takes them";
    bool plain = request->admin.name.size > 0;
    for (size_t i = 0; i < request->admin.name.size; i++)
        plain = plain && request->admin.name.data[i] > ' ' && request->admin.name.data[i] <= '~';
    if (!plain)
        return "name: ASCII letters, digits and punctuation are needed";
    const char *refusal =
        issues ? s_issue (self, request)
               : s_remove (self, request->admin.name, s_asks (request, "remove_old"));
    if (refusal != NULL)
        return refusal;
    effects_log (EFFECTS (self), LEVEL_NOTICE, "an operator has changed the user %.*s: %.*s",
                 HELLO_TEXT (request->admin.name), HELLO_TEXT (request->admin.action));
    user_sync_spread (self);
    return NULL;
}

/*  Returns true if the user has a row under the new secret. */
static bool s_survives (const user_sync_t *users, uint64_t user)
{
    for (size_t i = 0; i < users->table.tokens; i++)
        if (users->table.rows.items[i].user == user &&
            user_row_is_signed (&users->table.rows.items[i], users->keyring.row_key))
            return true;
    return false;
}

/*  Writes a placeholder for each user that the switch would drop. All members make the same row.
 *  Its key depends on the secret, because a removal under the former one must not name it. */
static void s_keep_users (gossip_t *self)
{
    const user_sync_t *users = &self->users;
    user_row_list_t kept = {0};
    for (size_t i = 0; i < users->table.tokens; i++) {
        user_row_t row = users->table.rows.items[i];
        char key[CERTIFICATE_KEY_CHARS];
        snprintf (key, sizeof key, "%016" PRIx64, row.user ^ hash_bytes (users->keyring.node_key));
        row.key = bytes_text (key);
        row.serial = 0;
        if (!s_survives (users, row.user))
            user_rows_append (&kept, &row);
    }
    for (size_t i = 0; i < kept.count; i++)
        user_sync_write (self, kept.items[i]);
    user_rows_shift (&kept, kept.count);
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
    if (stage == KEYS_SWITCHED && self->users.keyring.stage == KEYS_OFFERED)
        s_keep_users (self);
    if (stage > self->users.keyring.stage)
        user_sync_write (self, secret_change_row (&self->users.keyring, stage));
    return NULL;
}

/* ---- requests ---- */

static void s_take (gossip_t *self, const admin_t *admin, const request_t *request)
{
    user_admin_t *own = &self->user_admin;
    bool user = admin->op == OP_USER, lists = user && s_asks (request, "list");
    const char *refusal = NULL;
    if (user && s_asks (request, "export")) {
        user_reply_t reply = {0};
        GIVE (user_reply, &reply, object, user_rows_encode (self->users.table.rows));
        s_reply (self, admin->request, &reply);
        return;
    }
    if (lists)
        last_use_ask (self);
    else
        refusal = user ? s_change_user (self, request) : s_change_stage (self, request);
    if (refusal != NULL) {
        admin_reply (self, admin->request, STATUS_BAD_REQUEST, refusal);
        return;
    }
    own->waiting[own->count].request = admin->request;
    own->waiting[own->count].lists = lists;
    own->waiting[own->count++].until_us =
        user ? self->now_us + (uint64_t) admin->patience_ms * 1000 * 3 / 4 : 0;
}

void user_admin_take (gossip_t *self, const admin_t *admin)
{
    char why[LIMIT_SENTENCE_BYTES];
    request_t request;
    request_decode (admin->frame, &request, why, sizeof why); /* the coordinator has checked it */
    if (self->users.keyring.stage == KEYS_NONE)
        admin_reply (self, admin->request, STATUS_BAD_REQUEST,
                     "this node has no secret, so it has no users; security.md says how to secure "
                     "a cluster");
    else if (!self->users.confirmed || gossip_cluster (self) == 0 || gossip_has_left (self))
        admin_reply_for (
            self, admin->request, REASON_ASK_ANOTHER,
            "this node has not compared its users with a member; try again, or ask another");
    else if (self->user_admin.count == USER_ADMIN_WAITING_COUNT)
        admin_reply (self, admin->request, STATUS_OVERLOADED,
                     "many changes of users are under way; try again");
    else
        s_take (self, admin, &request);
    request_clear (&request);
}

/*  Names the members that may lack a change, or whose times a list lacks. Returns true if one of
 *  them may still answer. */
static bool s_find_pending (const gossip_t *self, bool lists, user_reply_t *reply)
{
    label_list_t pending = {.items = memory_new (self->detector.count, sizeof (label_t))};
    bool awaited = false;
    for (size_t i = 0; i < self->detector.count; i++) {
        const watched_peer_t *peer = &self->detector.items[i];
        const member_t *member = cluster_state_member (&self->table, peer->node);
        if (member == NULL || (lists ? last_use_has_answered : user_sync_agrees) (self, peer->node))
            continue;
        pending.items[pending.count++].name = bytes_lend (member->name);
        awaited |= peer->reachable || (!lists && !peer->settled);
    }
    GIVE (user_reply, reply, pending, pending);
    return awaited;
}

/*  A change is answered only when it is on disk. A list never waits for the disk. */
static bool s_awaits_disk (const gossip_t *self, size_t index)
{
    return !self->user_admin.waiting[index].lists && self->users.unsaved.count > 0;
}

void user_admin_tick (gossip_t *self)
{
    user_admin_t *own = &self->user_admin;
    for (size_t i = own->count; i-- > 0;) {
        if (s_awaits_disk (self, i))
            continue;
        user_reply_t reply = {0};
        if (own->waiting[i].until_us > 0 && s_find_pending (self, own->waiting[i].lists, &reply) &&
            self->now_us < own->waiting[i].until_us) {
            codec_clear (&user_reply_schema, &reply);
            continue;
        }
        if (own->waiting[i].lists)
            s_list (self, &reply);
        s_reply (self, own->waiting[i].request, &reply);
        own->waiting[i] = own->waiting[--own->count];
    }
}

bool user_admin_lists (const gossip_t *self)
{
    for (size_t i = 0; i < self->user_admin.count; i++)
        if (self->user_admin.waiting[i].lists)
            return true;
    return false;
}

uint64_t user_admin_wake (const gossip_t *self)
{
    uint64_t wake_us = UINT64_MAX;
    for (size_t i = 0; i < self->user_admin.count; i++)
        if (!s_awaits_disk (self, i) && self->user_admin.waiting[i].until_us < wake_us)
            wake_us = self->user_admin.waiting[i].until_us;
    return wake_us;
}
