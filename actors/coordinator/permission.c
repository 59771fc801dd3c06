/*  permission.c - see permission.h. */
#include "permission.h"

#include <stdlib.h>

#include "core/hash.h"
#include "messages/credentials.h"
#include "messages/key_list.h"
#include "messages/memory.h"
#include "reply.h"

/* `secret finish` waits this long after a use of old credentials. */
constexpr uint64_t FORMER_US = 60'000'000;
constexpr uint64_t NOTE_US = 10'000'000; /* between two reports of a token's use */

/*  A rule says which tokens may send an op. An operator's token may send all ops. */
typedef enum {
    RULE_OPERATE, /* only operators; so it is for an op without a row */
    RULE_ANYONE,
    RULE_READ,  /* tokens whose prefixes cover the request's key */
    RULE_WRITE, /* as RULE_READ, but no read-only tokens */
    RULE_LIST,  /* tokens with access to any keys; a reply with keys must call permission_shows */
    RULE_MONITOR
} permission_rule_t;

static const permission_rule_t s_rules[OP_COUNT] = {
    [OP_PING] = RULE_ANYONE,      [OP_RING] = RULE_ANYONE,        [OP_STATUS] = RULE_ANYONE,
    [OP_GET] = RULE_READ,         [OP_TTL] = RULE_READ,           [OP_INSPECT] = RULE_READ,
    [OP_PUT] = RULE_WRITE,        [OP_DELETE] = RULE_WRITE,       [OP_ADD] = RULE_WRITE,
    [OP_WRITE] = RULE_WRITE,      [OP_EXPIRE] = RULE_WRITE,       [OP_PERSIST] = RULE_WRITE,
    [OP_RESTORE] = RULE_WRITE,    [OP_KEYS] = RULE_LIST,          [OP_CHANGES] = RULE_LIST,
    [OP_STATS] = RULE_MONITOR,    [OP_EVENTS] = RULE_MONITOR,     [OP_PLAN] = RULE_MONITOR,
    [OP_JOIN] = RULE_OPERATE,     [OP_LEAVE] = RULE_OPERATE,      [OP_REMOVE] = RULE_OPERATE,
    [OP_REPLICAS] = RULE_OPERATE, [OP_BACKGROUND] = RULE_OPERATE, [OP_BACKUP] = RULE_OPERATE,
    [OP_COMPACT] = RULE_OPERATE,  [OP_SCRUB] = RULE_OPERATE,      [OP_USER] = RULE_OPERATE,
    [OP_SECRET] = RULE_OPERATE,   [OP_TURN] = RULE_WRITE,         [OP_SCRIPT] = RULE_LIST,
    [OP_SPREAD] = RULE_OPERATE,   [OP_CREATE] = RULE_OPERATE,     [OP_SLOW] = RULE_MONITOR,
};

void permission_learn_access (coordinator_t *self, access_t *access)
{
    codec_clear (&access_schema, &self->access);
    self->access = *access;
    *access = (access_t){.confirmed = false};
    free (self->note_us);
    self->note_us = memory_new (self->access.tokens.count, sizeof *self->note_us);
    if (self->access.keyring.stage != KEYS_OFFERED)
        self->former_us = 0;
}

void permission_learn (coordinator_t *self, allowed_keys_t *allowed_keys)
{
    codec_clear (&allowed_keys_schema, &self->allowed_keys);
    self->allowed_keys = *allowed_keys;
    self->has_certificates = true;
    *allowed_keys = (allowed_keys_t){.nodes = {0}};
}

static step_t s_check_certificate (coordinator_t *self, op_t op, const request_t *request,
                                   const event_t *event)
{
    if (!self->has_certificates || key_list_has (&self->allowed_keys.operators, event->key))
        return STEP_CONTINUE;
    if (!key_list_has (&self->allowed_keys.clients, event->key))
        reply_send_refusal (self, event->client, request->id, STATUS_FORBIDDEN,
                            "this client's certificate is not in security/clients any more");
    else if (op_guarded (op))
        reply_send_refusal (
            self, event->client, request->id, STATUS_FORBIDDEN,
            "%s is for operators: put this client's public certificate into the directory "
            "security/operators of this node, and send the node SIGHUP",
            op_name (op));
    else
        return STEP_CONTINUE;
    return STEP_DONE;
}

/*  Returns NULL if the token allows the request. Otherwise returns the reason, worded to follow the
 *  user's name in a message. */
static const char *s_lack (const user_row_t *user, permission_rule_t rule, bytes_t key)
{
    if (user->role == USER_OPERATOR || rule == RULE_ANYONE)
        return NULL;
    if (rule == RULE_OPERATE)
        return "is no operator; use the cluster's secret, or a token made with --operator";
    if (rule == RULE_MONITOR)
        return user->role == USER_MONITOR
                   ? NULL
                   : "may not monitor the cluster; use a token made with --monitor";
    if (user->role != USER_READ && user->role != USER_WRITE)
        return "has no access to keys; use another token";
    if (rule == RULE_WRITE && user->role != USER_WRITE)
        return "is read-only; use another token";
    if (rule != RULE_LIST && !user_prefixes_cover (&user->prefixes, key))
        return "has no access to this key; `cartwheel user list` shows its prefixes";
    return NULL;
}

/*  Returns why the request is refused while the secret is being changed, or NULL. `former` says
 *  that the client has used credentials that the new secret will end. */
static const char *s_hinders_change (coordinator_t *self, op_t op, const request_t *request,
                                     bool former)
{
    if (former)
        self->former_us = self->now_us;
    if (former && (op == OP_USER || op == OP_SECRET))
        return "the secret is being changed, so this needs the new one";
    if (op == OP_SECRET && bytes_equal (request->admin.action, bytes_text ("check")) &&
        self->former_us > 0 && self->now_us - self->former_us < FORMER_US)
        return "a client without a new token has asked within the last minute; give it one, or "
               "shut it out with --force";
    return NULL;
}

/*  Tells gossip that the token is in use (actors/gossip/users/last_use.h). */
static void s_note_use (coordinator_t *self, const user_row_t *user, const event_t *event)
{
    uint64_t *note_us = &self->note_us[user - self->access.tokens.items];
    if (self->now_us < *note_us)
        return;
    *note_us = self->now_us + NOTE_US;
    message_t *message = message_new (MESSAGE_token_uses);
    token_use_t use = {.key = user->key, .used_ms = event->wall_ms};
    codec_copy (&token_uses_schema, &(token_uses_t){.uses = {.items = &use, .count = 1}},
                &message->token_uses);
    effects_send_here (EFFECTS (self), ROLE_GOSSIP, &message);
}

step_t permission_check (coordinator_t *self, op_t op, const request_t *request,
                         const event_t *event, const user_row_t **user_p)
{
    const keyring_t *keyring = &self->access.keyring;
    *user_p = NULL;
    if (keyring->stage == KEYS_NONE)
        return s_check_certificate (self, op, request, event);
    const user_row_t *user = *user_p = user_table_find (&self->access.tokens, event->key);
    bool known = user != NULL || bytes_equal (event->key, keyring->operator_key);
    bool offered = keyring->stage == KEYS_OFFERED;
    bool certified =
        offered && (self->has_certificates ? key_list_has_client (&self->allowed_keys, event->key)
                                           : event->key.size == 0);
    const char *why = NULL, *lack = user != NULL ? s_lack (user, s_rules[op], request->key) : NULL;
    if (!known && !certified)
        return reply_refusal_for (self, event->client, request->id, REASON_UNKNOWN_TOKEN,
                                  CREDENTIALS_UNKNOWN);
    if (user != NULL && !HAS_ADMIN (request, gateway)) /* A report is no client's request. */
        s_note_use (self, user, event);
    if (known && event->has_guessable_id)
        why = "with a token, set ZMQ_ROUTING_ID to 16 or more random bytes; otherwise another "
              "client could take this one's replies";
    else if (offered && lack == NULL)
        why =
            s_hinders_change (self, op, request,
                              user != NULL ? !user_row_is_signed (user, keyring->row_key) : !known);
    if (why != NULL)
        reply_send_refusal (self, event->client, request->id, STATUS_FORBIDDEN, "%s", why);
    else if (lack != NULL)
        reply_send_refusal (self, event->client, request->id, STATUS_FORBIDDEN,
                            "%s: the user %.*s %s", op_name (op), (int) user->name.size,
                            user->name.data, lack);
    else
        return known ? STEP_CONTINUE : s_check_certificate (self, op, request, event);
    return STEP_DONE;
}

void permission_report (const coordinator_t *self, status_reply_t *status)
{
    const keyring_t *keyring = &self->access.keyring;
    bool secret = keyring->stage != KEYS_NONE;
    const char *security = secret ? "secret" : self->has_certificates ? "certificates" : "open";
    GIVE (status_reply, status, security, bytes_text (security));
    if (secret)
        GIVE (status_reply, status, tokens, self->access.tokens.count);
    if (keyring->old_variable)
        GIVE (status_reply, status, old_variable, true);
    if (!keyring->two_lines)
        return;
    const char *stage = keyring->stage == KEYS_OFFERED    ? "offered"
                        : keyring->stage == KEYS_SWITCHED ? "switched"
                                                          : "finished";
    GIVE (status_reply, status, secret, bytes_text (stage));
    if (keyring->stage != KEYS_FINISHED)
        GIVE (status_reply, status, spare, keyring->spare);
}

/* ---- replies that name keys ---- */

void permission_attach (operation_t *operation, const user_row_t *user, bytes_t key)
{
    permission_rule_t rule = s_rules[operation->client_op];
    if (rule == RULE_ANYONE)
        operation->asker = (user != NULL ? hash_bytes (user->name) : ~hash_bytes (key)) >> 1;
    op_t op = operation->client_op;
    bool needs_name = op == OP_SCRIPT || op == OP_PING || op == OP_STATUS;
    if (rule != RULE_LIST && rule != RULE_MONITOR && !needs_name)
        return;
    if (user == NULL || (user->role != USER_MONITOR && user->prefixes.count == 0 && !needs_name))
        return;
    operation->user = memory_new (1, sizeof *user);
    codec_copy (&user_row_schema, user, operation->user);
}

bool permission_shows (const operation_t *operation, bytes_t key)
{
    return operation->user == NULL || s_lack (operation->user, RULE_READ, key) == NULL;
}

void permission_conceal (const operation_t *operation, slow_request_list_t *requests)
{
    for (size_t i = 0; i < requests->count; i++)
        if (!permission_shows (operation, requests->items[i].key))
            OMIT (slow_request, &requests->items[i], key);
}

bool permission_narrow (const operation_t *operation, bytes_t *prefix)
{
    bytes_t wanted = *prefix;
    bool found = false;
    if (permission_shows (operation, wanted))
        return true;
    for (size_t i = 0; i < operation->user->prefixes.count; i++) {
        bytes_t own = bytes_lend (operation->user->prefixes.items[i].bytes);
        /* An empty prefix grants the keys of Redis database 0. Here `wanted` begins with 0xff, and
         * such keys are in database 0 only if a zero byte follows. */
        if (own.size == 0)
            own = bytes_view ("\xff\0", 2);
        if (!bytes_begin (own, wanted))
            continue;
        if (!found)
            *prefix = own;
        while (!bytes_begin (own, *prefix))
            prefix->size--;
        found = true;
    }
    return found;
}
