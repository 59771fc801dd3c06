/*  security.c - see security.h. */
#include "security.h"

#include "messages/memory.h"

struct security {
    const config_t *config;
    const log_t *log;
    curve_t curve;
    message_t *allowed_keys;
    zap_t *zap; /* NULL: not begun */
};

security_t *security_new (const config_t *config, const log_t *log, char *why)
{
    security_t *self = memory_new (1, sizeof *self);
    certificate_t own;
    self->config = config;
    self->log = log;
    if (!zmq_has ("curve")) /* the sockets would accept all connections */
        snprintf (
            why, LIMIT_SENTENCE_BYTES,
            "security/curve: ZeroMQ was built without CURVE here; install one with libsodium");
    else if (certificates_own (config, &own, why) == 0)
        self->allowed_keys = certificates_allowed_keys (config, NULL, why);
    if (!self->allowed_keys) {
        security_destroy (&self);
        return NULL;
    }
    if (*why)
        log_write (log, "main", LEVEL_WARNING, why);
    memcpy (self->curve.public_key, own.public_key, sizeof own.public_key);
    memcpy (self->curve.secret_key, own.secret_key, sizeof own.secret_key);
    return self;
}

void security_destroy (security_t **self_p)
{
    security_t *self = *self_p;
    if (!self)
        return;
    assert (!self->zap);
    message_destroy (&self->allowed_keys);
    free (self);
    *self_p = NULL;
}

int security_begin (security_t *self, const prefix_t *prefix, char *why)
{
    if (!self)
        return 0;
    self->curve.context = zmq_ctx_new ();
    zmq_ctx_set (self->curve.context, ZMQ_MAX_SOCKETS, LIMIT_SOCKETS_COUNT);
    self->zap = zap_new (&self->curve, prefix, self->log, self->allowed_keys);
    if (self->zap)
        return 0;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "cannot start a thread; check the user's process limit (ulimit -u)");
    return -1;
}

void security_end (security_t *self)
{
    if (!self || !self->curve.context)
        return;
    zap_destroy (&self->zap);
    while (zmq_ctx_term (self->curve.context) != 0 && zmq_errno () == EINTR)
        ;
    self->curve.context = NULL;
}

const curve_t *security_curve (const security_t *self)
{
    return self ? &self->curve : NULL;
}

const message_t *security_allowed_keys (const security_t *self)
{
    return self ? self->allowed_keys : NULL;
}

int security_reload (security_t *self, char *why)
{
    message_t *allowed_keys = certificates_allowed_keys (self->config, self->allowed_keys, why);
    if (!allowed_keys)
        return -1;
    message_destroy (&self->allowed_keys);
    self->allowed_keys = allowed_keys;
    zap_learn (self->zap, allowed_keys);
    return 0;
}
