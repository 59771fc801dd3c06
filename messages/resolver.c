/*  resolver.c - see resolver.h. The lock guards a list in memory, and is not held during a lookup.
 */
#include "resolver.h"

#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#include "limits.h"
#include "memory.h"

constexpr uint64_t FRESH_MS = 30'000;
constexpr uint64_t DOUBT_MS = 1'000;
constexpr uint64_t RENEWING_MS = 250;
constexpr uint64_t CONFIRMED_MS = 2'000;

typedef struct {
    char items[LIMIT_ADDRESSES_COUNT][RESOLVER_ADDRESS_BYTES];
    size_t count;
} addresses_t;

typedef struct {
    char *host;
    addresses_t known;       /* of the last lookup that found any */
    bool in_progress;        /* one is under way */
    bool lacks_thread;       /* The last one got no thread. */
    bool failed;             /* The last one found no address. */
    bool failure_unreported; /* resolver_take_failure has yet to return it. */
    uint64_t began_ms;       /* when the last one began */
    uint64_t ended_ms;       /* when the last one ended; 0: none has */
    uint64_t requested_ms;   /* when it was last requested */
} name_t;

struct resolver {
    pthread_mutex_t lock; /* guards all below but the atomic ones */
    size_t references;    /* its owner, and each lookup that is under way */
    name_t *names;
    size_t count;
    atomic_uint_fast64_t generation;
    atomic_bool has_unreported_failure;
};

/*  The arguments of a lookup's thread. */
typedef struct {
    resolver_t *resolver;
    char *host;
} lookup_t;

static uint64_t s_now_ms (void)
{
    struct timespec now;
    clock_gettime (CLOCK_BOOTTIME, &now);
    return (uint64_t) now.tv_sec * 1000 + (uint64_t) now.tv_nsec / 1000000 + 1; /* never 0 */
}

/* ---- life ---- */

resolver_t *resolver_new (void)
{
    resolver_t *self = memory_new (1, sizeof *self);
    pthread_mutex_init (&self->lock, NULL);
    atomic_init (&self->generation, 0);
    self->references = 1;
    return self;
}

/*  Releases the caller's lock and reference. The last user frees the resolver. */
static void s_leave (resolver_t *self)
{
    bool last = --self->references == 0;
    pthread_mutex_unlock (&self->lock);
    if (!last)
        return;
    for (size_t i = 0; i < self->count; i++)
        free (self->names[i].host);
    free (self->names);
    pthread_mutex_destroy (&self->lock);
    free (self);
}

void resolver_destroy (resolver_t **self_p)
{
    resolver_t *self = *self_p;
    *self_p = NULL;
    if (!self)
        return;
    pthread_mutex_lock (&self->lock);
    s_leave (self);
}

/* ---- names ---- */

static name_t *s_name (resolver_t *self, const char *host)
{
    for (size_t i = 0; i < self->count; i++)
        if (strcmp (self->names[i].host, host) == 0)
            return &self->names[i];
    return NULL;
}

/*  An entry for a new name. If the list is full, replaces the least recently requested one. NULL if
 *  all are being looked up. */
static name_t *s_room (resolver_t *self)
{
    if (self->count < LIMIT_HOSTS_COUNT) {
        self->names = memory_grow (self->names, self->count, sizeof *self->names);
        return &self->names[self->count++];
    }
    name_t *oldest = NULL;
    for (size_t i = 0; i < self->count; i++)
        if (!self->names[i].in_progress &&
            (!oldest || self->names[i].requested_ms < oldest->requested_ms))
            oldest = &self->names[i];
    if (oldest)
        free (oldest->host);
    return oldest;
}

static name_t *s_want (resolver_t *self, const char *host)
{
    name_t *name = s_name (self, host);
    if (!name) {
        name = s_room (self);
        if (!name)
            return NULL;
        *name = (name_t){.host = memory_string (host)};
    }
    name->requested_ms = s_now_ms ();
    return name;
}

static bool s_has (const addresses_t *addresses, const char *address)
{
    for (size_t i = 0; i < addresses->count; i++)
        if (strcmp (addresses->items[i], address) == 0)
            return true;
    return false;
}

/* ---- lookups ---- */

/*  Adds the addresses of this family. */
static void s_add (addresses_t *addresses, const struct addrinfo *found, int family)
{
    for (; found && addresses->count < LIMIT_ADDRESSES_COUNT; found = found->ai_next) {
        char *address = addresses->items[addresses->count];
        if (found->ai_family == family &&
            getnameinfo (found->ai_addr, found->ai_addrlen, address, RESOLVER_ADDRESS_BYTES, NULL,
                         0, NI_NUMERICHOST) == 0 &&
            !s_has (addresses, address))
            addresses->count++;
    }
}

static addresses_t s_look_up (const char *host)
{
    addresses_t addresses = {.count = 0};
    const struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;
    if (getaddrinfo (host, NULL, &hints, &found) != 0)
        return addresses;
    s_add (&addresses, found, AF_INET);
    s_add (&addresses, found, AF_INET6);
    freeaddrinfo (found);
    return addresses;
}

/*  Whether the two sets of addresses differ, ignoring order. */
static bool s_differ (const addresses_t *found, const addresses_t *known)
{
    for (size_t i = 0; i < found->count; i++)
        if (!s_has (known, found->items[i]))
            return true;
    return found->count != known->count;
}

static void *s_thread (void *argument)
{
    lookup_t *lookup = argument;
    resolver_t *self = lookup->resolver;
    const addresses_t found = s_look_up (lookup->host);
    pthread_mutex_lock (&self->lock);
    name_t *name = s_name (self, lookup->host); /* it stays while it is being looked up */
    name->in_progress = false;
    name->ended_ms = s_now_ms ();
    name->failure_unreported =
        found.count == 0 && name->known.count > 0 && (name->failure_unreported || !name->failed);
    name->failed = found.count == 0;
    if (name->failure_unreported)
        self->has_unreported_failure = true;
    if (found.count > 0 && s_differ (&found, &name->known)) {
        name->known = found;
        atomic_fetch_add_explicit (&self->generation, 1, memory_order_release);
    }
    s_leave (self);
    free (lookup->host);
    free (lookup);
    return NULL;
}

/*  Starts a lookup, unless one is running or ended less than `pause_ms` ago. The caller has the
 *  lock. */
static void s_begin (resolver_t *self, name_t *name, uint64_t pause_ms)
{
    bool due = name->ended_ms == 0 || s_now_ms () - name->ended_ms >= pause_ms;
    if (name->in_progress || !due || self->references > LIMIT_LOOKUPS_COUNT)
        return;
    lookup_t *lookup = memory_new (1, sizeof *lookup);
    *lookup = (lookup_t){.resolver = self, .host = memory_string (name->host)};
    sigset_t all, before; /* signals are for the threads that expect them */
    sigfillset (&all);
    pthread_sigmask (SIG_SETMASK, &all, &before);
    pthread_t thread;
    name->in_progress = pthread_create (&thread, NULL, s_thread, lookup) == 0;
    pthread_sigmask (SIG_SETMASK, &before, NULL);
    name->lacks_thread = !name->in_progress;
    if (name->in_progress) {
        name->began_ms = s_now_ms ();
        self->references++;
        pthread_detach (thread);
    } else { /* as good as a name server that does not answer */
        name->ended_ms = s_now_ms ();
        name->failed = true;
        free (lookup->host);
        free (lookup);
    }
}

size_t resolver_find (resolver_t *self, const char *host, size_t index,
                      char address[RESOLVER_ADDRESS_BYTES])
{
    size_t count = 0;
    address[0] = '\0';
    pthread_mutex_lock (&self->lock);
    name_t *name = s_want (self, host);
    if (name) {
        count = name->known.count;
        if (count > 0)
            memcpy (address, name->known.items[index % count], RESOLVER_ADDRESS_BYTES);
        s_begin (self, name, count > 0 ? FRESH_MS : DOUBT_MS);
    }
    pthread_mutex_unlock (&self->lock);
    return count;
}

static void s_ask (resolver_t *self, const char *host, uint64_t pause_ms)
{
    pthread_mutex_lock (&self->lock);
    name_t *name = s_want (self, host);
    if (name)
        s_begin (self, name, pause_ms);
    pthread_mutex_unlock (&self->lock);
}

void resolver_doubt (resolver_t *self, const char *host)
{
    s_ask (self, host, DOUBT_MS);
}

void resolver_prefetch (resolver_t *self, const char *host)
{
    pthread_mutex_lock (&self->lock);
    name_t *name = self->references <= LIMIT_LOOKUPS_COUNT / 2 ? s_want (self, host) : NULL;
    if (name)
        s_begin (self, name, name->known.count > 0 ? FRESH_MS : DOUBT_MS);
    pthread_mutex_unlock (&self->lock);
}

void resolver_renew (resolver_t *self, const char *host)
{
    s_ask (self, host, 0);
}

/*  Returns a copy of the name's entry, or zeros. */
static name_t s_copy (resolver_t *self, const char *host)
{
    pthread_mutex_lock (&self->lock);
    const name_t *name = s_name (self, host), copy = name ? *name : (name_t){0};
    pthread_mutex_unlock (&self->lock);
    return copy;
}

bool resolver_is_renewing (resolver_t *self, const char *host)
{
    const name_t name = s_copy (self, host);
    return name.in_progress && !name.failed && s_now_ms () < name.began_ms + RENEWING_MS;
}

bool resolver_is_fresh (resolver_t *self, const char *host)
{
    const name_t name = s_copy (self, host);
    return name.ended_ms > 0 && !name.failed && s_now_ms () < name.ended_ms + CONFIRMED_MS;
}

bool resolver_take_failure (resolver_t *self, char *host, size_t size)
{
    if (!self->has_unreported_failure)
        return false;
    pthread_mutex_lock (&self->lock);
    size_t i = 0;
    while (i < self->count && !self->names[i].failure_unreported)
        i++;
    bool found = i < self->count;
    self->has_unreported_failure = found;
    if (found) {
        self->names[i].failure_unreported = false;
        snprintf (host, size, "%s", self->names[i].host);
    }
    pthread_mutex_unlock (&self->lock);
    return found;
}

bool resolver_knows (resolver_t *self, const char *host, const char *address)
{
    const name_t name = s_copy (self, host);
    return s_has (&name.known, address);
}

bool resolver_lacks_thread (resolver_t *self, const char *host)
{
    return s_copy (self, host).lacks_thread;
}

uint64_t resolver_generation (const resolver_t *self)
{
    return atomic_load_explicit (&self->generation, memory_order_acquire);
}
