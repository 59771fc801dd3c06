/*  first_bytes.c - see first_bytes.h. */
#include "first_bytes.h"

#include <ctype.h>
#include <errno.h>
#include <netdb.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "actors/runtime/net/input_hooks.h"
#include "input_budget.h"

#define GREETING_BYTES 64
#define QUIET_US 10000000u /* between two lines about one protocol */

typedef enum { REDIS, HTTP, TLS, PROTOCOLS_COUNT } protocol_t;

/*  The clients of one protocol that are not logged yet. */
typedef struct {
    unsigned count;
    struct sockaddr_storage peer, own; /* of the last one */
    uint64_t next_us;                  /* no line before this time */
} strays_t;

static strays_t s_strays[PROTOCOLS_COUNT];
static pthread_mutex_t s_mutex = PTHREAD_MUTEX_INITIALIZER;
/*  The bytes of its greeting that a connection has yet to send. */
static atomic_uchar s_missing[INPUT_BUDGET_DESCRIPTORS_COUNT];

static void s_expect (int file, ssize_t bytes)
{
    if ((unsigned) file < INPUT_BUDGET_DESCRIPTORS_COUNT)
        s_missing[file] = (unsigned char) (bytes > 0 ? bytes : 0);
}

void first_bytes_accept (int file)
{
    s_expect (file, GREETING_BYTES);
}

void first_bytes_close (int file)
{
    s_expect (file, 0);
}

/*  Returns PROTOCOLS_COUNT for an unknown protocol. libzmq reads 12 bytes first, so a Redis command
 *  in one line differs from an HTTP request only by the slash of the path. */
static protocol_t s_classify (const uint8_t *data, size_t size)
{
    size_t word = 0;
    if (size >= 2 && data[0] == 0x16 && data[1] == 3)
        return TLS;
    if (size >= 2 && data[0] == '*' && isdigit (data[1]))
        return REDIS;
    while (word < size && isalpha (data[word]))
        word++;
    if (word < 3 || word == size || !isspace (data[word]))
        return PROTOCOLS_COUNT;
    return word + 1 < size && (data[word + 1] == '/' || data[word + 1] == '*') ? HTTP : REDIS;
}

static void s_note (int file, protocol_t protocol)
{
    if (protocol == PROTOCOLS_COUNT)
        return;
    strays_t *self = &s_strays[protocol];
    pthread_mutex_lock (&s_mutex);
    self->count++;
    self->peer.ss_family = self->own.ss_family = AF_UNSPEC;
    getpeername (file, (struct sockaddr *) &self->peer, &(socklen_t){sizeof self->peer});
    getsockname (file, (struct sockaddr *) &self->own, &(socklen_t){sizeof self->own});
    pthread_mutex_unlock (&s_mutex);
}

ssize_t first_bytes_received (int file, const void *data, ssize_t got)
{
    ssize_t missing = (unsigned) file < INPUT_BUDGET_DESCRIPTORS_COUNT ? s_missing[file] : 0;
    if (missing == 0)
        return got;
    if (got > 0 && missing == GREETING_BYTES && *(const uint8_t *) data != 0xff) {
        s_note (file, s_classify (data, (size_t) got));
        s_expect (file, 0);
    } else if (got > 0)
        s_expect (file, missing - got);
    else if (missing < GREETING_BYTES && (got == 0 || errno == ECONNRESET)) {
        errno = INPUT_BROKE_OFF;
        return -1;
    }
    return got;
}

static void s_describe (protocol_t protocol, const strays_t *strays,
                        char text[LIMIT_SENTENCE_BYTES])
{
    static const char *const words[PROTOCOLS_COUNT][2] = {
        [REDIS] = {"the Redis protocol", "`cartwheel redis`"},
        [HTTP] = {"HTTP", "`cartwheel http`, or `cartwheel web` for the dashboard and metrics"},
        [TLS] = {"TLS", "`cartwheel redis` or `cartwheel http`"}};
    char host[NI_MAXHOST] = "an unknown address", port[NI_MAXSERV] = "?";
    getnameinfo ((const struct sockaddr *) &strays->peer, sizeof strays->peer, host, sizeof host,
                 NULL, 0, NI_NUMERICHOST);
    getnameinfo ((const struct sockaddr *) &strays->own, sizeof strays->own, NULL, 0, port,
                 sizeof port, NI_NUMERICSERV);
    snprintf (text, LIMIT_SENTENCE_BYTES,
              "%u connection%s spoke %s, the last to port %s from %.64s; a node does not serve "
              "that, so give the client the address of the gateway %s",
              strays->count, strays->count == 1 ? "" : "s", words[protocol][0], port, host,
              words[protocol][1]);
}

bool first_bytes_line (uint64_t now_us, char text[LIMIT_SENTENCE_BYTES])
{
    bool due = false;
    pthread_mutex_lock (&s_mutex);
    for (protocol_t protocol = 0; protocol < PROTOCOLS_COUNT && !due; protocol++) {
        strays_t *strays = &s_strays[protocol];
        due = strays->count > 0 && now_us >= strays->next_us;
        if (due) {
            s_describe (protocol, strays, text);
            *strays = (strays_t){.next_us = now_us + QUIET_US};
        }
    }
    pthread_mutex_unlock (&s_mutex);
    return due;
}
