/*  security.c - see security.h. */
#include "security.h"

#include <sodium.h>

#include "actors/replica/metadata_store.h"
#include "core/secret_change.h"
#include "messages/memory.h"
#include "actors/runtime/config/secure_folder.h"
#include "store/thread_limit.h"

/*  The actors use at most the former and the current keys, so a third entry is always free. */
#define CURVES_COUNT 3u

struct security {
    const config_t *config;
    const log_t *log;
    const prefix_t *prefix;
    secrets_t secrets;
    curve_t curves[CURVES_COUNT];
    curve_t *curve; /* the newest of them; NULL: none */
    message_t *allowed_keys;
    message_t *access;
    void *context;
    zap_t *zap; /* NULL: not begun */
};

/* ---- keys ---- */

static void s_add_curve (security_t *self, const certificate_t *pair, bool shared)
{
    curve_t *curve =
        &self->curves[self->curve ? (size_t) (self->curve - self->curves + 1) % CURVES_COUNT : 0];
    *curve = (curve_t){.context = self->context,
                       .zap = self->zap,
                       .folder = self->config->data,
                       .shared = shared,
                       .former = self->curve};
    memcpy (curve->public_key, pair->public_key, sizeof curve->public_key);
    memcpy (curve->secret_key, pair->secret_key, sizeof curve->secret_key);
    self->curve = curve;
}

static bytes_t s_public_text (const certificate_t *pair)
{
    char text[CERTIFICATE_KEY_CHARS + 1];
    certificate_encode (pair->public_key, text);
    return bytes_copy (text, CERTIFICATE_KEY_CHARS);
}

static public_key_list_t s_list_of (const certificate_t *pair)
{
    public_key_list_t list = {.items = memory_new (1, sizeof (public_key_t)), .count = 1};
    list.items[0].key = s_public_text (pair);
    return list;
}

static bool s_has_old_variable (const security_t *self)
{
    secrets_t given;
    char why[LIMIT_SENTENCE_BYTES];
    return credentials_load_secrets (NULL, &given, why) == 0 && given.current.kind != SECRET_NONE &&
           !streq (given.current.text, self->secrets.current.text);
}

/*  Makes the keyring of self->secrets. The newest curve must be that of their last line. */
static void s_make_keyring (security_t *self)
{
    const secret_line_t *former = &self->secrets.former, *current = &self->secrets.current;
    const void *curve = self->curve;
    message_destroy (&self->access);
    self->access = message_new (MESSAGE_access);
    self->access->access.keyring = (keyring_t){
        .stage = former->kind == SECRET_NONE ? KEYS_FINISHED : KEYS_OFFERED,
        .node_key = s_public_text (&current->node),
        .operator_key = s_public_text (&current->admin),
        .row_key = bytes_copy (current->row_key, sizeof current->row_key),
        .former_row_key =
            bytes_copy (former->row_key, former->kind == SECRET_KEYS ? sizeof former->row_key : 0),
        .cursor_key = bytes_copy (current->cursor_key, sizeof current->cursor_key),
        .two_lines = former->kind != SECRET_NONE,
        .spare = (uint16_t) self->config->spare,
        .curve = bytes_copy (&curve, sizeof curve),
        .former_name = secure_folder_name (former),
        .old_variable = s_has_old_variable (self),
    };
    if (self->access->access.keyring.old_variable)
        log_write (
            self->log, "main", LEVEL_WARNING,
            "CARTWHEEL_SECRET has an old secret, and a start with an empty data directory would "
            "fail; delete the variable, because the file has the secret");
    if (former->kind != SECRET_KEYS)
        return;
    message_destroy (&self->allowed_keys);
    self->allowed_keys = message_new (MESSAGE_allowed_keys);
    self->allowed_keys->allowed_keys.nodes = s_list_of (&former->node);
    self->allowed_keys->allowed_keys.operators = s_list_of (&former->admin);
}

static int s_read (security_t *self, char *why)
{
    const secrets_t *secrets = &self->secrets;
    certificate_t own;
    if (config_find_secrets (self->config, &self->secrets, why) != 0)
        return -1;
    if (secrets->former.kind == SECRET_OPEN && self->config->curve) {
        snprintf (
            why, LIMIT_SENTENCE_BYTES,
            "security/secret: its first line is `open`, but security/curve = yes; write `folders`");
        return -1;
    }
    if (security_has_folders (self)) {
        if (certificate_files_own (self->config, &own, why) == 0)
            self->allowed_keys = certificate_files_allowed_keys (self->config, NULL, why);
        if (!self->allowed_keys)
            return -1;
        if (*why)
            log_write (self->log, "main", LEVEL_WARNING, why);
        s_add_curve (self, &own, false);
    }
    if (secrets->current.kind == SECRET_NONE && self->config->secret_named) {
        char text[LIMIT_SENTENCE_BYTES];
        snprintf (text, sizeof text,
                  "security/secret: %.512s does not exist, so only certificates are accepted; put "
                  "the cluster's secret there, or remove the setting",
                  self->config->secret);
        log_write (self->log, "main", LEVEL_WARNING, text);
    }
    if (secrets->former.kind == SECRET_KEYS)
        s_add_curve (self, &secrets->former.node, true);
    if (secrets->current.kind == SECRET_KEYS) {
        s_add_curve (self, &secrets->current.node, true);
        s_make_keyring (self);
    }
    return 0;
}

/* ---- life ---- */

security_t *security_new (const config_t *config, const log_t *log, char *why)
{
    security_t *self = memory_new (1, sizeof *self);
    self->config = config;
    self->log = log;
    if (s_read (self, why) != 0)
        security_destroy (&self);
    return self;
}

void security_destroy (security_t **self_p)
{
    security_t *self = *self_p;
    if (!self)
        return;
    assert (!self->zap);
    message_destroy (&self->allowed_keys);
    message_destroy (&self->access);
    sodium_memzero (self, sizeof *self);
    free (self);
    *self_p = NULL;
}

static int s_start_handler (security_t *self, char *why)
{
    if (!zmq_has ("curve")) { /* the sockets would accept all connections */
        snprintf (
            why, LIMIT_SENTENCE_BYTES,
            "security/curve: ZeroMQ was built without CURVE here; install one with libsodium");
        return -1;
    }
    if (!self->context)
        self->context = zmq_ctx_new ();
    zmq_ctx_set (self->context, ZMQ_MAX_SOCKETS, LIMIT_SOCKETS_COUNT);
    message_t *none = message_new (MESSAGE_allowed_keys);
    self->zap = zap_new (&(curve_t){.context = self->context}, self->prefix, self->log,
                         self->allowed_keys ? self->allowed_keys : none);
    message_destroy (&none);
    for (size_t i = 0; i < CURVES_COUNT; i++) {
        self->curves[i].context = self->context;
        self->curves[i].zap = self->zap;
    }
    if (self->zap)
        return 0;
    snprintf (why, LIMIT_SENTENCE_BYTES, THREAD_LIMIT_ERROR);
    return -1;
}

int security_begin (security_t *self, const prefix_t *prefix, char *why)
{
    self->prefix = prefix;
    if (self->curve && s_start_handler (self, why) != 0)
        return -1;
    if (self->access)
        zap_tell (&self->access->access);
    return 0;
}

int security_resume (security_t *self, store_t *store, char *why)
{
    user_row_list_t rows;
    metadata_store_users (store, &rows); /* the replica meets the same error, and halts */
    int result = secure_folder_check (self->config, &self->secrets, &rows, why);
    if (result == 0 && self->access) {
        secret_change_resume (&self->access->access.keyring, &rows);
        zap_tell (&self->access->access);
    }
    if (result == 0 && security_curve (self))
        secure_folder_keep (self->config, &rows, true, self->log);
    else if (result == 0)
        secure_folder_forget (self->config->data, self->log);
    user_rows_shift (&rows, rows.count);
    return result;
}

void security_end (security_t *self)
{
    if (!self->context)
        return;
    /* The node may begin again with an empty store, so the stage is kept in memory. */
    if (self->access && self->zap)
        self->access->access.keyring.stage = (uint8_t) zap_stage (self->zap);
    zap_destroy (&self->zap);
    while (zmq_ctx_term (self->context) != 0 && zmq_errno () == EINTR)
        ;
    self->context = NULL;
}

const curve_t *security_curve (const security_t *self)
{
    return self->access ? socket_port_keys (&self->access->access.keyring) : self->curve;
}

const message_t *security_access (const security_t *self)
{
    return self->access;
}

const message_t *security_allowed_keys (const security_t *self)
{
    return self->allowed_keys;
}

/* ---- SIGHUP ---- */

bool security_has_folders (const security_t *self)
{
    return certificate_files_are_used (self->config, &self->secrets);
}

int security_reload (security_t *self, char *why)
{
    message_t *allowed_keys =
        certificate_files_allowed_keys (self->config, self->allowed_keys, why);
    if (!allowed_keys)
        return -1;
    message_destroy (&self->allowed_keys);
    self->allowed_keys = allowed_keys;
    zap_learn (self->zap, allowed_keys);
    return 0;
}

/*  Returns why the running node cannot change to these secrets, or NULL if it can. */
static const char *s_obstacle (const security_t *self, const secrets_t *next)
{
    const char *present = self->access  ? self->secrets.current.text
                          : self->curve ? "folders"
                                        : "open";
    if (self->access && zap_stage (self->zap) != KEYS_FINISHED)
        return "a change is under way; restore both lines, and run `cartwheel secret finish` first";
    if (strcmp (present,
                (next->former.kind != SECRET_NONE ? &next->former : &next->current)->text) == 0)
        return NULL;
    return self->access  ? "a change needs two lines: the present secret, then the new one"
           : self->curve ? "a change needs two lines: `folders`, then the new secret"
                         : "a change needs two lines: `open`, then the new secret";
}

int security_reload_secret (security_t *self, char *why)
{
    secrets_t next;
    if (credentials_load_secrets (self->config->secret, &next, why) != 0)
        return -1;
    snprintf (why, LIMIT_SENTENCE_BYTES, "%s", self->access ? "the secret is unchanged" : "");
    if (next.current.kind == SECRET_NONE ||
        (streq (next.current.text, self->secrets.current.text) &&
         streq (next.former.text, self->secrets.former.text)))
        return 0;
    const char *obstacle = s_obstacle (self, &next);
    if (obstacle)
        snprintf (why, LIMIT_SENTENCE_BYTES, "%.512s is not used: %s", self->config->secret,
                  obstacle);
    user_row_list_t rows = {0};
    bool refused = obstacle || secure_folder_check (self->config, &next, &rows, why) != 0;
    user_rows_shift (&rows, rows.count);
    if (refused || (!self->zap && s_start_handler (self, why) != 0))
        return -1;
    self->secrets = next;
    bool begins = next.former.kind != SECRET_NONE;
    if (begins)
        s_add_curve (self, &next.current.node, true);
    s_make_keyring (self);
    if (next.former.kind == SECRET_KEYS)
        zap_learn (self->zap, self->allowed_keys);
    /* The handler now has no tokens. New connections retry until gossip has sent them again. */
    zap_tell (&self->access->access);
    snprintf (why, LIMIT_SENTENCE_BYTES, "%s",
              begins ? "the spare port takes the new secret; give each application a new token, "
                       "then run `cartwheel secret finish`"
                     : "the change of the secret is complete");
    return 1;
}
