/*  stray_log.c - see stray_log.h. */
#include "stray_log.h"

#include <netdb.h>
#include <pthread.h>
#include <stdio.h>

constexpr uint64_t QUIET_US = 10'000'000; /* between two lines of one reason */
#define GATEWAY "a node does not serve that, so give the client the address of the gateway "

/*  The connections of one reason that are not logged yet. */
typedef struct {
    unsigned count;
    struct sockaddr_storage peer, own; /* of the last one */
    uint64_t next_us;                  /* no line before this time */
} strays_t;

static const struct {
    const char *what, *advice;
} s_words[STRAY_COUNT] = {
    [STRAY_REDIS] = {"spoke the Redis protocol", GATEWAY "`cartwheel redis`"},
    [STRAY_HTTP] = {"spoke HTTP",
                    GATEWAY "`cartwheel http`, or `cartwheel web` for the dashboard and metrics"},
    [STRAY_TLS] = {"spoke TLS", GATEWAY "`cartwheel redis` or `cartwheel http`"},
    [STRAY_PARTS] = {"sent a message of too many parts",
                     "the node has hung up; send each request as one frame"},
    [STRAY_SUBSCRIPTIONS] = {"sent too many subscriptions",
                             "the node has hung up; subscribe to each topic once"},
    [STRAY_FRAME] = {"sent a frame that ZeroMQ does not send",
                     "the node has hung up; check the client's ZeroMQ library and its metadata"},
    [STRAY_STALLED] = {"stalled in a large message while others waited for memory",
                       "the node has hung up; check that client and its network"},
    [STRAY_CROWD] = {"found the port full",
                     "the node has hung up; use fewer connections, or give the node more memory"},
};

static strays_t s_strays[STRAY_COUNT];
static pthread_mutex_t s_mutex = PTHREAD_MUTEX_INITIALIZER;

void stray_log_note (int file, stray_t reason)
{
    strays_t *self = &s_strays[reason];
    pthread_mutex_lock (&s_mutex);
    self->count++;
    self->peer.ss_family = self->own.ss_family = AF_UNSPEC;
    getpeername (file, (struct sockaddr *) &self->peer, &(socklen_t){sizeof self->peer});
    getsockname (file, (struct sockaddr *) &self->own, &(socklen_t){sizeof self->own});
    pthread_mutex_unlock (&s_mutex);
}

static void s_describe (stray_t reason, const strays_t *strays, char text[LIMIT_SENTENCE_BYTES])
{
    char host[NI_MAXHOST] = "an unknown address", port[NI_MAXSERV] = "?";
    getnameinfo ((const struct sockaddr *) &strays->peer, sizeof strays->peer, host, sizeof host,
                 NULL, 0, NI_NUMERICHOST);
    getnameinfo ((const struct sockaddr *) &strays->own, sizeof strays->own, NULL, 0, port,
                 sizeof port, NI_NUMERICSERV);
    snprintf (text, LIMIT_SENTENCE_BYTES, "%u connection%s %s, the last to port %s from %.64s; %s",
              strays->count, strays->count == 1 ? "" : "s", s_words[reason].what, port, host,
              s_words[reason].advice);
}

bool stray_log_line (uint64_t now_us, char text[LIMIT_SENTENCE_BYTES])
{
    bool due = false;
    pthread_mutex_lock (&s_mutex);
    for (stray_t reason = 0; reason < STRAY_COUNT && !due; reason++) {
        strays_t *strays = &s_strays[reason];
        due = strays->count > 0 && now_us >= strays->next_us;
        if (due) {
            s_describe (reason, strays, text);
            *strays = (strays_t){.next_us = now_us + QUIET_US};
        }
    }
    pthread_mutex_unlock (&s_mutex);
    return due;
}
