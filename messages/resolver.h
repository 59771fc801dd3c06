/*  resolver.h - looks up host names in the background, so that no caller waits for a name server.
 *
 *  Without a name server, getaddrinfo takes 10 s or more. libzmq calls it for each connection
 *  attempt, in its only I/O thread. So callers get the known addresses here at once, and connect to
 *  those. Each lookup has its own thread, which ends with it.
 *
 *  A name keeps its addresses until a lookup finds others; a failed lookup removes none. Only the
 *  caller can tell which address works, so they are numbered, IPv4 before IPv6. All functions may
 *  be called from any thread.
 *
 *  The module needs only getaddrinfo and POSIX threads. A lookup may outlive its resolver, so a
 *  library that contains it must not be unloaded.
 *
 *  c-ares is not used, because it bypasses the system's NSS modules.
 */
#ifndef CARTWHEEL_RESOLVER_H
#define CARTWHEEL_RESOLVER_H

#include <stddef.h>
#include <stdint.h>

/*  The longest address as text, with the name of an interface behind an IPv6 one, and its NUL. */
constexpr uint64_t RESOLVER_ADDRESS_BYTES = 64;

typedef struct resolver resolver_t;

resolver_t *resolver_new (void);
/*  Waits for no lookup. */
void resolver_destroy (resolver_t **self_p);

/*  Writes address number `index` of the host, modulo their count, into `address`. Returns the
 *  count. After 0, `address` is empty, and a call some ms later may succeed. Starts a lookup if the
 *  name is new, or its last lookup is 30 s old. */
size_t resolver_find (resolver_t *self, const char *host, size_t index,
                      char address[RESOLVER_ADDRESS_BYTES]);

/*  The address did not help: looks the name up again, at most once a second. */
void resolver_doubt (resolver_t *self, const char *host);

/*  Looks up a name that is new or old, before it is needed. It leaves half of the lookups that may
 *  run at a time to names that are needed now. */
void resolver_prefetch (resolver_t *self, const char *host);

/*  Looks the name up now, unless a lookup is under way. */
void resolver_renew (resolver_t *self, const char *host);
/*  Whether a lookup is worth a wait: it began in the last 250 ms, and the last one did not fail. */
bool resolver_is_renewing (resolver_t *self, const char *host);
/*  Whether the name's last lookup has found addresses, and ended in the last 2 s. */
bool resolver_is_fresh (resolver_t *self, const char *host);
/*  Writes a name that has addresses but whose lookups fail, once for each such time. Returns false
 *  if there is none, and then takes no lock. */
bool resolver_take_failure (resolver_t *self, char *host, size_t size);

/*  Whether this is one of the addresses that are known of the name. */
bool resolver_knows (resolver_t *self, const char *host, const char *address);

/*  Whether the last lookup of the name failed because no thread could be started. */
bool resolver_lacks_thread (resolver_t *self, const char *host);

/*  A number that changes whenever the addresses of any name change. It takes no lock. */
uint64_t resolver_generation (const resolver_t *self);

#endif
