/*  test_resolver.c - the known addresses of a host name, under any behaviour of the name server. */
#include "tests/fake_names.h"

#include <criterion/criterion.h>

#include "messages/resolver.h"

#define HOST "n1.toys"
#define TURNS_MAX 20000 /* of 1 ms each: far longer than a lookup */

static char s_address[RESOLVER_ADDRESS_BYTES];

/*  Asks until the condition holds. */
#define AWAIT(condition)                                                \
    do {                                                                \
        int turns = 0;                                                  \
        while (!(condition)) {                                          \
            cr_assert_lt (turns++, TURNS_MAX, "never: %s", #condition); \
            poll (NULL, 0, 1);                                          \
        }                                                               \
    } while (0)

static const char *s_find (resolver_t *resolver, size_t turn)
{
    resolver_find (resolver, HOST, turn, s_address);
    return s_address;
}

Test (resolver, all_addresses_have_their_turn_ipv4_first)
{
    resolver_t *resolver = resolver_new ();
    fake_names_set ("::1 127.0.0.2 127.0.0.3 127.0.0.2");
    AWAIT (resolver_find (resolver, HOST, 0, s_address) == 3);
    static const char *const wanted[] = {"127.0.0.2", "127.0.0.3", "::1", "127.0.0.2"};
    for (size_t i = 0; i < 4; i++)
        cr_assert_str_eq (s_find (resolver, i), wanted[i]);
    cr_assert (resolver_knows (resolver, HOST, "::1"));
    cr_assert_not (resolver_knows (resolver, HOST, "127.0.0.4"));
    cr_assert_not (resolver_knows (resolver, "other.toys", "::1"));
    cr_assert_eq (atomic_load (&fake_names.asked), 1, "what is known is not looked up each time");
    resolver_destroy (&resolver);
    resolver_destroy (&resolver);
}

Test (resolver, nobody_waits_for_a_silent_name_server)
{
    resolver_t *resolver = resolver_new ();
    fake_names_set ("127.0.0.2");
    atomic_store (&fake_names.silent, true);
    cr_assert_eq (resolver_find (resolver, HOST, 0, s_address), 0); /* or this would never return */
    cr_assert_str_eq (s_address, "");
    AWAIT (atomic_load (&fake_names.asked) == 1);
    cr_assert_eq (resolver_find (resolver, HOST, 0, s_address), 0);
    atomic_store (&fake_names.silent, false);
    AWAIT (resolver_find (resolver, HOST, 0, s_address) == 1);
    cr_assert_eq (atomic_load (&fake_names.asked), 1);
    atomic_store (&fake_names.silent, true);
    AWAIT (({
        resolver_doubt (resolver, HOST);
        atomic_load (&fake_names.asked) == 2;
    }));
    resolver_destroy (&resolver); /* while a lookup is under way */
    atomic_store (&fake_names.silent, false);
}

Test (resolver, an_address_holds_until_another_one_is_known)
{
    resolver_t *resolver = resolver_new ();
    fake_names_set ("127.0.0.2");
    AWAIT (*s_find (resolver, 0));
    uint64_t generation = resolver_generation (resolver);
    fake_names_set (""); /* the name is gone */
    AWAIT (({
        resolver_doubt (resolver, HOST);
        atomic_load (&fake_names.asked) == 3; /* so the second one has ended */
    }));
    cr_assert_str_eq (s_find (resolver, 0), "127.0.0.2");
    cr_assert_eq (resolver_generation (resolver), generation);
    fake_names_set ("127.0.0.9");
    AWAIT (({
        resolver_doubt (resolver, HOST);
        resolver_generation (resolver) != generation;
    }));
    cr_assert_str_eq (s_find (resolver, 0), "127.0.0.9");
    cr_assert_not (resolver_knows (resolver, HOST, "127.0.0.2"));
    resolver_destroy (&resolver);
}
