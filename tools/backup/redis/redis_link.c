/*  redis_link.c - see redis_link.h. The socket does not block, and each wait is a poll. */
#include "redis_link.h"

#include <errno.h>
#include <inttypes.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <unistd.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/redis_layout.h"

#define DEFAULT_PORT ":6379"
constexpr uint64_t READ_BYTES = 16'384;
constexpr uint64_t WRITE_BYTES = 1 << 20; /* of one call */

struct redis_link {
    const redis_link_options_t *options;
    int socket;
    SSL_CTX *context;
    SSL *tls; /* or NULL */
    redisReader *reader;
    buffer_t queued;   /* The callers bound it by the size of their pages. */
    redisReply *reply; /* the last one */
    unsigned database;
    const char *trouble; /* why the last transfer has failed */
    char *error;
    bool transient;
};

/* ---- the URL ---- */

static const char *s_parse_database (const char *path, int *database)
{
    *database = REDIS_LINK_ALL_DATABASES;
    if (!path[0] || !path[1])
        return NULL;
    unsigned long number = strtoul (path + 1, NULL, 10);
    if (path[1 + strspn (path + 1, "0123456789")] || number >= REDIS_LAYOUT_DATABASES_COUNT)
        return "the URL of --redis may end only with a database, from /0 to /15";
    *database = (int) number;
    return NULL;
}

const char *redis_link_parse (const char *url, redis_link_options_t *options)
{
    if (strchr (url, '@'))
        return "--redis takes no password in its URL, where other users could see it; use "
               "--password FILE and --user NAME";
    options->tls = bytes_begin (bytes_text (url), bytes_text ("rediss://"));
    bool has_scheme = options->tls || bytes_begin (bytes_text (url), bytes_text ("redis://"));
    const char *host = has_scheme ? strchr (url, '/') + 2 : url;
    size_t size = has_scheme ? strcspn (host, "/") : strlen (host);
    bool has_port = !has_scheme || (memchr (host, ':', size) && host[size - 1] != ']');
    AUTO_FREE char *text =
        print_format ("tcp://%.*s%s", (int) size, host, has_port ? "" : DEFAULT_PORT);
    if (endpoint_parse (text, &options->endpoint) != NULL)
        return "--redis needs HOST:PORT or a URL, such as redis://127.0.0.1:6379 or "
               "rediss://redis.example/0";
    return s_parse_database (host + size, &options->database);
}

/* ---- failures ---- */

void redis_link_fail (redis_link_t *self, bool transient, char *error)
{
    if (self->error) {
        free (error);
        return;
    }
    self->error = error;
    self->transient = transient;
}

bytes_t redis_link_bytes (const redisReply *reply)
{
    return bytes_view (reply->str, reply->len);
}

bool redis_link_is_error (const redisReply *reply, const char *words)
{
    return reply->type == REDIS_REPLY_ERROR &&
           bytes_begin (redis_link_bytes (reply), bytes_text (words));
}

void redis_link_reject (redis_link_t *self, const char *command, const redisReply *reply)
{
    static const char *const codes[] = {"BUSY", "LOADING",  "MASTERDOWN", "MISCONF",
                                        "OOM",  "READONLY", "NOREPLICAS", "ERR max number"};
    bool transient = false;
    for (size_t i = 0; i < sizeof codes / sizeof *codes; i++)
        transient = transient || redis_link_is_error (reply, codes[i]);
    AUTO_FREE char *text = print_text (redis_link_bytes (reply), false);
    if (redis_link_is_error (reply, "NOAUTH"))
        redis_link_fail (self, false, memory_string ("needs a password; give --password FILE"));
    else if (reply->type == REDIS_REPLY_ERROR)
        redis_link_fail (self, transient, print_format ("refuses %s: %.300s", command, text));
    else
        redis_link_fail (self, false, print_format ("gives an unexpected reply to %s", command));
}

const char *redis_link_error (const redis_link_t *self)
{
    return self->error;
}

bool redis_link_may_recover (const redis_link_t *self)
{
    return self->transient;
}

/* ---- bytes ---- */

static bool s_wait (redis_link_t *self, short events)
{
    struct pollfd item = {.fd = self->socket, .events = events};
    int rc = poll (&item, 1, (int) MIN_OF (self->options->timeout_ms, INT_MAX));
    self->trouble = rc == 0 ? "timed out" : NULL;
    return rc != 0;
}

/*  Judges a transfer that has moved nothing. Returns the events to wait for, or 0 if it failed. */
static short s_judge (redis_link_t *self, int rc, short events)
{
    int number = errno, kind = self->tls ? SSL_get_error (self->tls, rc) : SSL_ERROR_SYSCALL;
    if (kind == SSL_ERROR_WANT_READ || kind == SSL_ERROR_WANT_WRITE)
        return kind == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT;
    if (!self->tls && rc < 0 && (number == EAGAIN || number == EINTR))
        return events;
    self->trouble = kind == SSL_ERROR_SSL ? ERR_reason_error_string (ERR_peek_error ()) : NULL;
    if (!self->trouble)
        self->trouble = rc < 0 && number ? strerror (number) : "it has closed the connection";
    ERR_clear_error ();
    return 0;
}

static bool s_flush (redis_link_t *self)
{
    for (size_t sent = 0; sent < self->queued.size;) {
        const uint8_t *data = self->queued.data + sent;
        size_t size = MIN_OF (self->queued.size - sent, WRITE_BYTES);
        int rc = self->tls ? SSL_write (self->tls, data, (int) size)
                           : (int) send (self->socket, data, size, MSG_NOSIGNAL);
        if (rc > 0) {
            sent += (size_t) rc;
            continue;
        }
        short events = s_judge (self, rc, POLLOUT);
        if (!events || !s_wait (self, events))
            return false;
    }
    buffer_trim (&self->queued);
    return true;
}

/*  Reads until there is a reply. A failure sets `trouble`. */
static redisReply *s_read (redis_link_t *self, bool waits)
{
    void *reply = NULL;
    while (redisReaderGetReply (self->reader, &reply) == REDIS_OK) {
        if (reply)
            return reply;
        char data[READ_BYTES];
        int rc = self->tls ? SSL_read (self->tls, data, sizeof data)
                           : (int) recv (self->socket, data, sizeof data, 0);
        if (rc > 0) {
            redisReaderFeed (self->reader, data, (size_t) rc);
            continue;
        }
        short events = s_judge (self, rc, POLLIN);
        if (!events || !waits || !s_wait (self, events))
            return NULL;
    }
    self->trouble = self->reader->errstr;
    return NULL;
}

/* ---- commands and replies ---- */

void redis_link_add (redis_link_t *self, bytes_t word)
{
    buffer_print (&self->queued, "$%zu\r\n", word.size);
    buffer_append (&self->queued, word.data, word.size);
    buffer_append (&self->queued, "\r\n", 2);
}

void redis_link_add_number (redis_link_t *self, uint64_t number)
{
    char digits[sizeof "18446744073709551615"];
    snprintf (digits, sizeof digits, "%" PRIu64, number);
    redis_link_add (self, bytes_text (digits));
}

void redis_link_begin (redis_link_t *self, const char *command, bytes_t key, size_t more)
{
    buffer_print (&self->queued, "*%zu\r\n", 2 + more);
    redis_link_add (self, bytes_text (command));
    redis_link_add (self, key);
}

void redis_link_say (redis_link_t *self, const char *format, ...)
{
    char line[LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (line, sizeof line, format, arguments);
    va_end (arguments);
    size_t count = 1;
    for (const char *at = line; *at; at++)
        count += *at == ' ';
    buffer_print (&self->queued, "*%zu\r\n", count);
    for (char *rest = line; rest;)
        redis_link_add (self, bytes_text (strsep (&rest, " ")));
}

static const redisReply *s_next (redis_link_t *self, const char *command, bool waits)
{
    if (self->error)
        return NULL;
    self->trouble = NULL;
    redisReply *reply = s_flush (self) ? s_read (self, waits) : NULL;
    if (reply) {
        freeReplyObject (self->reply);
        self->reply = reply;
    } else if (self->trouble) {
        const char *advice = self->reply || self->tls ? "" : "; for a port with TLS, use rediss://";
        redis_link_fail (self, true,
                         print_format ("does not answer %s: %s%s", command, self->trouble, advice));
    }
    return reply;
}

const redisReply *redis_link_receive (redis_link_t *self, const char *command, int type)
{
    const redisReply *reply = s_next (self, command, true);
    if (reply && type != REDIS_LINK_ANY_REPLY && reply->type != type)
        redis_link_reject (self, command, reply);
    return self->error ? NULL : reply;
}

const redisReply *redis_link_poll (redis_link_t *self, const char *command)
{
    return s_next (self, command, false);
}

void redis_link_select (redis_link_t *self, unsigned database)
{
    if (database == self->database)
        return;
    self->database = database;
    redis_link_say (self, "SELECT %u", database);
    redis_link_receive (self, "SELECT", REDIS_REPLY_STATUS);
}

/* ---- the connection ---- */

static bool s_connect_to (redis_link_t *self, const struct addrinfo *address)
{
    int number = 0;
    self->socket = socket (address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (self->socket < 0 ||
        (connect (self->socket, address->ai_addr, address->ai_addrlen) && errno != EINPROGRESS))
        number = errno;
    else if (!s_wait (self, POLLOUT))
        number = ETIMEDOUT;
    else
        getsockopt (self->socket, SOL_SOCKET, SO_ERROR, &number, &(socklen_t){sizeof number});
    if (number == 0) {
        setsockopt (self->socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof (int));
        return true;
    }
    self->trouble = strerror (number);
    if (self->socket >= 0)
        close (self->socket);
    self->socket = -1;
    return false;
}

static void s_connect (redis_link_t *self)
{
    const endpoint_t *endpoint = &self->options->endpoint;
    struct addrinfo *list = NULL;
    AUTO_FREE char *port = print_format ("%u", endpoint->port);
    int rc =
        getaddrinfo (endpoint->host, port, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &list);
    self->trouble = gai_strerror (rc);
    for (const struct addrinfo *one = list; one && !s_connect_to (self, one);)
        one = one->ai_next;
    if (rc == 0)
        freeaddrinfo (list);
    if (self->socket < 0)
        redis_link_fail (self, true, print_format ("cannot be reached: %s", self->trouble));
}

/*  Makes the handshake demand a certificate for this address or name. */
static bool s_expect (SSL *tls, const char *host)
{
    X509_VERIFY_PARAM *wanted = SSL_get0_param (tls);
    return X509_VERIFY_PARAM_set1_ip_asc (wanted, host) ||
           X509_VERIFY_PARAM_set1_host (wanted, host, 0);
}

static bool s_prepare_tls (redis_link_t *self)
{
    endpoint_t endpoint = self->options->endpoint;
    self->context = SSL_CTX_new (TLS_client_method ());
    if (!self->context || !SSL_CTX_set_default_verify_paths (self->context) ||
        !SSL_CTX_set_min_proto_version (self->context, TLS1_2_VERSION))
        return false;
    SSL_CTX_set_verify (self->context, SSL_VERIFY_PEER, NULL);
    self->tls = SSL_new (self->context);
    if (!self->tls || !SSL_set_fd (self->tls, self->socket))
        return false;
    if (self->options->tls_name) { /* OpenSSL's macro takes no constant. */
        AUTO_FREE char *name = memory_string (self->options->tls_name);
        return SSL_set_tlsext_host_name (self->tls, name) && s_expect (self->tls, name);
    }
    return (endpoint.kind != HOST_NAME || SSL_set_tlsext_host_name (self->tls, endpoint.host)) &&
           s_expect (self->tls, endpoint.host);
}

static void s_begin_tls (redis_link_t *self)
{
    if (!s_prepare_tls (self)) {
        redis_link_fail (self, false, memory_string ("cannot be reached: OpenSSL does not start"));
        return;
    }
    ERR_clear_error ();
    for (int rc; !self->error && (rc = SSL_connect (self->tls)) != 1;) {
        short events = s_judge (self, rc, POLLIN);
        long verdict = SSL_get_verify_result (self->tls);
        if (verdict != X509_V_OK)
            redis_link_fail (
                self, false,
                print_format ("has a certificate that is not trusted: %s; give its name with "
                              "--tls-name, or its authority's file in $SSL_CERT_FILE",
                              X509_verify_cert_error_string (verdict)));
        else if (!events || !s_wait (self, events))
            redis_link_fail (self, true,
                             print_format ("does not begin TLS: %s; for a port without TLS, use "
                                           "redis://",
                                           self->trouble));
    }
}

redis_link_t *redis_link_new (const redis_link_options_t *options)
{
    redis_link_t *self = memory_new (1, sizeof *self);
    *self = (redis_link_t){.options = options, .socket = -1, .reader = redisReaderCreate ()};
    buffer_init (&self->queued, SIZE_MAX);
    if (self->reader)
        s_connect (self);
    else
        redis_link_fail (self, false, print_format ("cannot be reached: %s", strerror (ENOMEM)));
    if (options->tls && !self->error)
        s_begin_tls (self);
    if (options->password) {
        const char *first = options->user ? options->user : options->password;
        redis_link_begin (self, "AUTH", bytes_text (first), options->user ? 1 : 0);
        if (options->user)
            redis_link_add (self, bytes_text (options->password));
        redis_link_receive (self, "AUTH", REDIS_REPLY_STATUS);
    }
    return self;
}

void redis_link_destroy (redis_link_t **self_p)
{
    redis_link_t *self = *self_p;
    if (!self)
        return;
    SSL_free (self->tls);
    SSL_CTX_free (self->context);
    if (self->socket >= 0)
        close (self->socket);
    freeReplyObject (self->reply);
    if (self->reader)
        redisReaderFree (self->reader);
    buffer_clear (&self->queued);
    free (self->error);
    free (self);
    *self_p = NULL;
}
