/*  redis_link.h - one connection to a Redis, with or without TLS, and the URL that names it.
 *
 *  Debian's hiredis has no TLS, so this module owns the socket, and hiredis only parses replies.
 *  Commands are held back until a reply is awaited. After the first failure, all calls do nothing.
 */
#ifndef CARTWHEEL_REDIS_LINK_H
#define CARTWHEEL_REDIS_LINK_H

#include <hiredis/hiredis.h>

#include "messages/endpoint.h"

#define REDIS_LINK_ANY_REPLY 0
#define REDIS_LINK_ALL_DATABASES (-1)

typedef struct redis_link redis_link_t;

typedef struct {
    endpoint_t endpoint;
    bool tls;
    int database;         /* that the URL selects, or REDIS_LINK_ALL_DATABASES */
    const char *tls_name; /* that the certificate must have; NULL: the host */
    const char *user;     /* or NULL */
    const char *password; /* or NULL */
    unsigned timeout_ms;  /* of each wait for Redis */
} redis_link_options_t;

/*  Reads redis[s]://HOST[:PORT][/DATABASE] or HOST:PORT into the first three options. Returns NULL,
 *  or a usage error, which never repeats the text. */
const char *redis_link_parse (const char *url, redis_link_options_t *options);

/*  Connects, logs in, and borrows the options. See redis_link_error for a failure. TLS checks the
 *  host's name or address against OpenSSL's default store. The caller ignores SIGPIPE. */
redis_link_t *redis_link_new (const redis_link_options_t *options);
void redis_link_destroy (redis_link_t **self_p);

/*  Queues a command, whose words are separated by single blanks. */
void redis_link_say (redis_link_t *self, const char *format, ...)
    __attribute__ ((format (printf, 2, 3)));
/*  Queues a command with a key. `more` calls of the next two functions have to follow. */
void redis_link_begin (redis_link_t *self, const char *command, bytes_t key, size_t more);
void redis_link_add (redis_link_t *self, bytes_t word);
void redis_link_add_number (redis_link_t *self, uint64_t number);

/*  Returns the next reply, which is valid until the next call, or NULL after a failure. A reply of
 *  another `type` is a failure. `command` is for its message. */
const redisReply *redis_link_receive (redis_link_t *self, const char *command, int type);
/*  Returns the next reply if it has arrived, and otherwise NULL. */
const redisReply *redis_link_poll (redis_link_t *self, const char *command);
/*  Changes the database if necessary. No reply may be outstanding. */
void redis_link_select (redis_link_t *self, unsigned database);

/*  Fails with this text, which the link frees. `transient`: a later connection may succeed. */
void redis_link_fail (redis_link_t *self, bool transient, char *error);
/*  Fails because this reply is an error, or is not what the command should give. */
void redis_link_reject (redis_link_t *self, const char *command, const redisReply *reply);
/*  The first failure, as words that follow "Redis at ADDRESS"; or NULL. */
const char *redis_link_error (const redis_link_t *self);
/*  Whether the link's failure may pass, as a lost connection or a busy server does. */
bool redis_link_may_recover (const redis_link_t *self);

/*  The text of a reply, as a view. It is empty for a number or an array. */
bytes_t redis_link_bytes (const redisReply *reply);
/*  Whether the reply is an error that begins with these words. */
bool redis_link_is_error (const redisReply *reply, const char *words);

#endif
