/*  zap.c - see zap.h. */
#include "zap.h"

#include <pthread.h>

#include "messages/key_list.h"
#include "messages/certificate.h"
#include "messages/memory.h"
#include "actors/runtime/system/thread.h"
#include "actors/runtime/system/tsan.h"
#include "actors/runtime/system/host.h"

#define ZAP "inproc://zeromq.zap.01"
/*  This is no ZAP status, so libzmq closes the connection at once. The client then tries again, and
 *  succeeds once its certificate is added. After 400 it would never try again, and after 300 the
 *  connection hangs for half a minute. */
#define REFUSED "refused"
#define DENIED "400" /* for an unknown token, so that its client stops trying */
constexpr uint64_t QUIET_US = 10'000'000; /* between two lines of a kind */
/* If a connection closed before its address was read, the line waits so long for a retry. */
constexpr uint64_t HOLD_US = 2'000'000;

/*  The refusals of one kind that are not logged yet. */
typedef struct {
    uint64_t count;
    zap_refused_t last;
    char key[CERTIFICATE_KEY_CHARS + 1]; /* of the last one */
    uint64_t next_us;                    /* no line before this time */
    bool held;                           /* the line waits for an address */
} refusals_t;

/*  The kinds of refusal: an unknown key of a node, or of a client; no key; an unknown token. */
#define KEYLESS 2
#define TOKEN 3
#define KINDS 4

struct zap {
    thread_t *thread;
    const log_t *log;
    outbox_t *monitor;
    message_t *allowed_keys;
    void *zap;             /* REP */
    void *refused;         /* PULL, of zap_refused_t */
    pthread_mutex_t mutex; /* for `access` and `allowed_keys` */
    access_t access;
    atomic_int stage; /* of `access`, for the main thread */
    refusals_t counters[KINDS];
};

zap_kind_t zap_kind (const char *setting)
{
    bool nodes = streq (setting, "listen/peer") || streq (setting, "listen/gossip");
    return nodes ? ZAP_NODES : ZAP_CLIENTS;
}

/* ---- refusals ---- */

static void s_log (zap_t *self, int kind)
{
    static const char *const folders[] = {"security/nodes", "security/clients"};
    refusals_t *counter = &self->counters[kind];
    char text[LIMIT_SENTENCE_BYTES];
    const char *address = *counter->last.address ? counter->last.address : "an unknown address";
    int used = snprintf (text, sizeof text, "refused %llu connection%s, the last to %s from %s: ",
                         (unsigned long long) counter->count, counter->count == 1 ? "" : "s",
                         counter->last.setting, address);
    size_t left = sizeof text - (size_t) used;
    if (kind == TOKEN)
        snprintf (text + used, left,
                  "its token is unknown, was removed, or is not for this port; see `cartwheel user "
                  "list`");
    else if (kind == KEYLESS && self->stage != KEYS_NONE)
        snprintf (text + used, left,
                  "it has no token or secret, or one for another key than this port's; `cartwheel "
                  "user add` makes a token");
    else if (kind == KEYLESS)
        snprintf (text + used, left,
                  "it does not use CURVE, or has the wrong public key for this node; a client "
                  "needs its own certificate and this node's public one");
    else
        snprintf (text + used, left,
                  "its key %s matches no certificate in %s; if it may connect, put its public "
                  "certificate there and send this node SIGHUP",
                  counter->key, folders[kind]);
    outbox_log (self->monitor, self->log, "guard", LEVEL_WARNING, text);
    counter->count = 0;
    counter->held = false;
    counter->next_us = host_now_us () + QUIET_US;
}

static void s_count (zap_t *self, int kind, const zap_refused_t *refusal, const char *key)
{
    refusals_t *counter = &self->counters[kind];
    uint64_t now_us = host_now_us ();
    bool known = *refusal->address != '\0';
    if (counter->count++ == 0 || known) {
        counter->last = *refusal;
        snprintf (counter->key, sizeof counter->key, "%s", key);
    }
    if (!known && !counter->held && now_us >= counter->next_us) {
        counter->held = true;
        counter->next_us = now_us + HOLD_US;
    } else if (known && counter->held)
        counter->next_us = now_us;
    if (now_us >= counter->next_us)
        s_log (self, kind);
}

/*  Logs the lines that are due. Returns the milliseconds until the next one; -1: none. */
static long s_pending (zap_t *self)
{
    uint64_t now_us = host_now_us (), next_us = UINT64_MAX;
    for (int kind = 0; kind < KINDS; kind++) {
        const refusals_t *counter = &self->counters[kind];
        if (counter->count > 0 && now_us >= counter->next_us)
            s_log (self, kind);
        else if (counter->count > 0 && counter->next_us < next_us)
            next_us = counter->next_us;
    }
    return next_us == UINT64_MAX ? -1 : (long) ((next_us - now_us) / 1000 + 1);
}

static void s_keyless (zap_t *self)
{
    zap_refused_t refusal;
    zmq_msg_t frame;
    zmq_msg_init (&frame);
    while (socket_receive (self->refused, &frame) == sizeof refusal) {
        memcpy (&refusal, zmq_msg_data (&frame), sizeof refusal);
        s_count (self, KEYLESS, &refusal, "");
    }
    zmq_msg_close (&frame);
}

/* ---- ZAP ---- */

static bool s_may_enter (const zap_t *self, const char *setting, bytes_t key)
{
    const keyring_t *keyring = &self->access.keyring;
    const user_row_t *user = user_table_find (&self->access.tokens, key);
    zap_kind_t kind = zap_kind (setting);
    if (bytes_equal (key, kind == ZAP_NODES ? keyring->node_key : keyring->operator_key))
        return true;
    if (user && kind == ZAP_CLIENTS)
        return !streq (setting, "listen/monitor") || user_row_subscribes (user);
    if (keyring->stage > KEYS_OFFERED || streq (setting, ZAP_SPARE))
        return false;
    const allowed_keys_t *allowed_keys = &self->allowed_keys->allowed_keys;
    if (kind == ZAP_NODES)
        return key_list_has (&allowed_keys->nodes, key);
    return key_list_has_client (allowed_keys, key);
}

static void s_text (zframe_t *frame, char *text, size_t size)
{
    snprintf (text, size, "%.*s", frame ? (int) zframe_size (frame) : 0,
              frame ? (const char *) zframe_data (frame) : "");
}

/*  The status that ZAP's answer has. */
static const char *s_judge (zap_t *self, zmsg_t *request, char key[CERTIFICATE_KEY_CHARS + 1])
{
    zframe_t *frames[7] = {zmsg_first (request)}; /* version, id, domain, address, identity ... */
    for (size_t i = 1; i < 7; i++)                /* ... mechanism, key */
        frames[i] = zmsg_next (request);
    zap_refused_t asker;
    s_text (frames[2], asker.setting, sizeof asker.setting);
    s_text (frames[3], asker.address, sizeof asker.address);
    if (!frames[6] || !zframe_streq (frames[5], "CURVE") ||
        zframe_size (frames[6]) != LIMIT_PUBLIC_KEY_BYTES)
        return REFUSED; /* no socket of ours asks that */
    certificate_encode (zframe_data (frames[6]), key);
    zap_kind_t kind = zap_kind (asker.setting);
    if (s_may_enter (self, asker.setting, bytes_text (key)))
        return "200";
    const keyring_t *keyring = &self->access.keyring;
    bool tokens = keyring->stage > KEYS_OFFERED || keyring->former_row_key.size > 0 ||
                  streq (asker.setting, ZAP_SPARE);
    if (tokens && !self->access.confirmed)
        return REFUSED;
    s_count (self, tokens ? TOKEN : (int) kind, &asker, key);
    return tokens ? DENIED : REFUSED;
}

static void s_answer (zap_t *self)
{
    zmsg_t *request = zmsg_recv (self->zap);
    if (!request)
        return;
    char key[CERTIFICATE_KEY_CHARS + 1] = "";
    pthread_mutex_lock (&self->mutex);
    const char *status = s_judge (self, request, key);
    pthread_mutex_unlock (&self->mutex);
    bool enters = streq (status, "200");
    zmsg_t *reply = zmsg_new ();
    zmsg_addstr (reply, "1.0");
    zmsg_first (request);
    zframe_t *id = zframe_dup (zmsg_next (request));
    zmsg_append (reply, &id);
    zmsg_addstr (reply, status);
    zmsg_addstr (reply, enters ? "OK" : "no certificate");
    /* The User-Id of each message of the connection. It is empty in a refusal, because libzmq leaks
     * long frames of those. */
    zmsg_addstr (reply, enters ? key : "");
    zmsg_addmem (reply, NULL, 0);
    zmsg_send (&reply, self->zap);
    zmsg_destroy (&request);
}

/* ---- the thread ---- */

static void s_run (zsock_t *pipe, void *argument)
{
    zap_t *self = argument;
    TSAN_TAKE (self);
    pthread_setname_np (pthread_self (), "guard");
    zmq_pollitem_t items[] = {
        {.socket = zsock_resolve (pipe), .events = ZMQ_POLLIN},
        {.socket = self->zap, .events = ZMQ_POLLIN},
        {.socket = self->refused, .events = ZMQ_POLLIN},
    };
    bool runs = true;
    while (runs) {
        if (zmq_poll (items, 3, s_pending (self)) < 0)
            continue;                 /* a signal */
        runs = items[0].revents == 0; /* The pipe brings only $TERM. */
        if (items[1].revents)
            s_answer (self);
        if (items[2].revents)
            s_keyless (self);
    }
    TSAN_GIVE (self);
}

/* ---- life ---- */

zap_t *zap_new (const curve_t *curve, const prefix_t *prefix, const log_t *log,
                const message_t *allowed_keys)
{
    zap_t *self = memory_new (1, sizeof *self);
    self->log = log;
    pthread_mutex_init (&self->mutex, NULL);
    self->monitor = outbox_new (prefix, ROLE_MONITOR);
    self->allowed_keys = message_copy (allowed_keys);
    self->zap = socket_open (curve, ZMQ_REP);
    self->refused = socket_open (curve, ZMQ_PULL);
    int bound = zmq_bind (self->zap, ZAP) + zmq_bind (self->refused, ZAP_REFUSED);
    assert (bound == 0); /* the context is the node's own */
    (void) bound;
    TSAN_GIVE (self);
    self->thread = thread_new (s_run, self);
    if (!self->thread)
        zap_destroy (&self);
    return self;
}

void zap_learn (zap_t *self, const message_t *allowed_keys)
{
    message_t *copy = message_copy (allowed_keys);
    pthread_mutex_lock (&self->mutex);
    message_destroy (&self->allowed_keys);
    self->allowed_keys = copy;
    pthread_mutex_unlock (&self->mutex);
}

void zap_tell (const access_t *access)
{
    zap_t *self = socket_new_keys (&access->keyring)->zap;
    pthread_mutex_lock (&self->mutex);
    codec_clear (&access_schema, &self->access);
    codec_copy (&access_schema, access, &self->access);
    self->stage = access->keyring.stage;
    pthread_mutex_unlock (&self->mutex);
}

key_stage_t zap_stage (const zap_t *self)
{
    return (key_stage_t) self->stage;
}

void zap_destroy (zap_t **self_p)
{
    zap_t *self = *self_p;
    if (!self)
        return;
    thread_destroy (&self->thread);
    TSAN_TAKE (self);
    socket_close (&self->zap);
    socket_close (&self->refused);
    outbox_destroy (&self->monitor);
    message_destroy (&self->allowed_keys);
    codec_clear (&access_schema, &self->access);
    pthread_mutex_destroy (&self->mutex);
    free (self);
    *self_p = NULL;
}
