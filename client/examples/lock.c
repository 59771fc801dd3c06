/*  lock.c - a lock that expires, with its fencing token.
 *
 *  A holder may stall until its lock has expired, and not notice. So the resource refuses a token
 *  below the highest that it has seen. After `unknown`, do not use the lock: it expires.
 *  $CARTWHEEL_NODE names other nodes than the default one.
 */
#include "example.h"

#define LEASE_SECONDS 60

/*  Returns the fencing token. If the lock is taken, returns 0 and leaves `lock` empty. */
static uint64_t s_acquire (cw_client_t *office, const char *key, const char *holder,
                           cw_result_t *lock)
{
    const cw_put_options_t with = {.size = sizeof with, .ttl = LEASE_SECONDS};
    cw_status_t status =
        cw_create (office, key, strlen (key), holder, strlen (holder), NULL, &with, lock);
    if (example_check (office, status) != CW_OK)
        cw_result_clear (lock); /* The result has the other holder's tag and revision. */
    return cw_revision (lock);
}

/*  After CW_CHANGED, the lock has expired, and may have another holder. */
static void s_release (cw_client_t *office, const char *key, cw_result_t *lock)
{
    const cw_delete_options_t with = {.size = sizeof with, .if_unchanged = cw_tag (lock)};
    example_check (office, cw_delete_with (office, key, strlen (key), NULL, &with, NULL));
    cw_result_clear (lock);
}

/*  The resource that the lock guards. */
static void s_use_printer (uint64_t *highest, const char *holder, uint64_t token)
{
    if (token > *highest)
        *highest = token;
    printf ("%s %s\n", holder,
            token == 0          ? "has to wait"
            : token == *highest ? "prints"
                                : "is fenced off");
}

int main (void)
{
    char key[EXAMPLE_KEY_CHARS] = "lock/";
    cw_client_t *office = example_open ();
    cw_result_t annas = {0}, bens = {0};
    example_complete_key (key);
    uint64_t highest = 0, token = s_acquire (office, key, "anna", &annas);
    s_use_printer (&highest, "anna", token);
    s_use_printer (&highest, "ben", s_acquire (office, key, "ben", &bens));
    s_release (office, key, &annas);
    s_use_printer (&highest, "ben", s_acquire (office, key, "ben", &bens));
    s_use_printer (&highest, "anna", token);
    s_release (office, key, &bens);
    cw_destroy (&office);
    return 0;
}
