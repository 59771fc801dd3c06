/*  fake_names.h - replaces getaddrinfo with a name server inside the test. The test sets the
 *  addresses of all names under `.toys`. While the server is silent, their look-ups block.
 */
#ifndef CARTWHEEL_TEST_FAKE_NAMES_H
#define CARTWHEEL_TEST_FAKE_NAMES_H

#include <dlfcn.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

static struct {
    pthread_mutex_t lock;
    char addresses[256]; /* with a space between them; empty: there is no such name */
    atomic_bool silent;
    atomic_uint asked; /* how often */
} fake_names = {.lock = PTHREAD_MUTEX_INITIALIZER};

static inline void fake_names_set (const char *addresses)
{
    pthread_mutex_lock (&fake_names.lock);
    snprintf (fake_names.addresses, sizeof fake_names.addresses, "%s", addresses);
    pthread_mutex_unlock (&fake_names.lock);
}

int getaddrinfo (const char *name, const char *service, const struct addrinfo *hints,
                 struct addrinfo **found)
{
    int (*ask) (const char *, const char *, const struct addrinfo *, struct addrinfo **);
    void *symbol = dlsym (RTLD_NEXT, "getaddrinfo");
    memcpy (&ask, &symbol, sizeof ask);
    if (!name || !strstr (name, ".toys") || (hints && (hints->ai_flags & AI_NUMERICHOST)))
        return ask (name, service, hints, found);
    atomic_fetch_add (&fake_names.asked, 1);
    while (atomic_load (&fake_names.silent))
        poll (NULL, 0, 1);
    char addresses[sizeof fake_names.addresses];
    pthread_mutex_lock (&fake_names.lock);
    memcpy (addresses, fake_names.addresses, sizeof addresses);
    pthread_mutex_unlock (&fake_names.lock);
    char *state = NULL;
    struct addrinfo **next = found;
    *found = NULL;
    for (char *word = strtok_r (addresses, " ", &state); word; word = strtok_r (NULL, " ", &state))
        if (ask (word, service, hints, next) == 0)
            next = &(*next)->ai_next;
    return *found ? 0 : EAI_NONAME;
}

#endif
