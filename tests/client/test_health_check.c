/*  test_health_check.c - when most of a gateway's nodes are silent. */
#include <criterion/criterion.h>
#include <ctype.h>
#include <string.h>

#include "client/routing/direct_routing.h"
#include "client/routing/health_check.h"

#define LINKS_COUNT 8u

/*  Each letter is a link to a shard of the node of that name. A capital one is silent. */
static bool s_lacks_majority (const char *letters, size_t spares)
{
    size_t count = strlen (letters);
    routing_node_t nodes[LINKS_COUNT];
    link_t links[LINKS_COUNT] = {0};
    direct_routing_t homes = {.route = {.nodes = nodes, .nodes_count = count - spares}};
    cw_client_t client = {.links = links, .spares = spares, .routing = &homes};
    for (size_t i = 0; i < count; i++) {
        links[i].digest = i + 1;
        nodes[i] =
            (routing_node_t){.name = i + 1, .unit = (uint64_t) tolower (letters[i]), .link = i};
        if (isupper (letters[i]))
            health_check_take_silence (&links[i], 1);
    }
    return health_check_lacks_majority (&client, count);
}

Test (health_check, the_shards_and_ports_of_a_node_count_once)
{
    cr_expect (s_lacks_majority ("aBC", 0));
    cr_expect_not (s_lacks_majority ("aB", 0));
    cr_expect_not (s_lacks_majority ("AAAAbc", 0));
    cr_expect (s_lacks_majority ("aaaaBC", 0));
    cr_expect_not (s_lacks_majority ("AAaBc", 0));
    cr_expect_not (s_lacks_majority ("abCABC", 3));
}
