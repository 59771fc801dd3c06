/*  test_spread.c - clients with a token spread as the table in cases.json says. */
#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#include "cases.h"
#include "client/client.h"
#include "client/cluster.h"
#include "client/spread.h"

#define NODES_COUNT 3u
#define CLIENTS_COUNT 60u /* They miss one of three nodes once in ten billion runs. */
#define PORT_AT (sizeof "tcp://127.0.0.1:" - 1)
#define IN_ORDER "tcp://127.0.0.1:1 tcp://127.0.0.1:2 tcp://127.0.0.1:3"

static const char *const s_endpoints[] = {"tcp://127.0.0.1:1", "tcp://127.0.0.1:2",
                                          "tcp://127.0.0.1:3"};

/*  Puts a token with spare ports into the environment, and returns it. */
static const char *s_export_token (size_t count, int local)
{
    static const uint8_t key[CW_KEY_BYTES] = {1};
    token_node_t items[NODES_COUNT] = {};
    for (size_t i = 0; i < count; i++)
        items[i].endpoint = bytes_text (s_endpoints[i]);
    user_token_t token = {};
    GIVE (user_token, &token, server, bytes_view (key, sizeof key));
    GIVE (user_token, &token, secret, bytes_view (key, sizeof key));
    GIVE (user_token, &token, nodes, ((token_node_list_t){items, count}));
    GIVE (user_token, &token, spare, 50);
    if (local > 0)
        GIVE (user_token, &token, local, (uint8_t) local);
    char *text = credentials_write_token (&token);
    setenv ("CARTWHEEL_TOKEN", text, true);
    free (text);
    return getenv ("CARTWHEEL_TOKEN");
}

/*  Returns the bit of the client's current node. */
static unsigned s_bit (const cw_client_t *client)
{
    return 1u << (strtol (client->links[client->current].endpoint + PORT_AT, nullptr, 10) - 1);
}

static unsigned s_bits (json_t *nodes)
{
    unsigned bits = 0;
    for (size_t i = 0; i < json_array_size (nodes); i++)
        bits |= 1u << json_integer_value (json_array_get (nodes, i));
    return bits;
}

static void s_list_members (cw_client_t *client, json_t *nodes)
{
    member_status_t members[NODES_COUNT] = {};
    for (size_t i = 0; i < json_array_size (nodes); i++) {
        const char *words = json_string_value (json_array_get (nodes, i));
        members[i].name = members[i].client = bytes_text (s_endpoints[i]);
        members[i].region = bytes_view (words, strcspn (words, " "));
        members[i].state = bytes_text (strstr (words, "leaving") ? "leaving" : "up");
        members[i].reachable = !strstr (words, "unreachable");
    }
    const status_reply_t status = {.node = bytes_text (client->links[0].endpoint),
                                   .members = {members, json_array_size (nodes)}};
    spread_take_status (client, &status);
}

static void s_play (json_t *row)
{
    const char *name;
    json_t *nodes, *begins, *later;
    int local = 0, listed = false;
    cr_assert_eq (json_unpack (row, "{sssososos?is?b}", "name", &name, "nodes", &nodes, "begins",
                               &begins, "later", &later, "local", &local, "listed", &listed),
                  0);
    size_t count = json_array_size (nodes);
    const char *token = s_export_token (count, local);
    setenv ("CARTWHEEL_NODE", listed ? IN_ORDER : "", true);
    for (int opens = 0; opens < 2; opens++) {
        unsigned first = 0, then = 0;
        for (unsigned i = 0; i < CLIENTS_COUNT; i++) {
            char why[256];
            cw_client_t *client = opens ? cw_open (1000, why, sizeof why)
                                        : cw_new_token (token, listed ? IN_ORDER : nullptr, 1000);
            cr_assert (client && client->spares == count, "%s", name);
            for (size_t k = 0; k < 2 * count; k++)
                cr_assert_eq (strtol (client->links[k].endpoint + PORT_AT, nullptr, 10) > 50,
                              k >= count, "%s: the spare ports stay last", name);
            first |= s_bit (client);
            s_list_members (client, nodes);
            then |= s_bit (client);
            cw_destroy (&client);
        }
        cr_expect_eq (first, s_bits (begins), "%s: they begin at the nodes %#b", name, first);
        cr_expect_eq (then, s_bits (later), "%s: they go to the nodes %#b", name, then);
    }
}

Test (spread, follows_the_table)
{
    cases_play ("spreads", s_play);
}

Test (spread, programs_find_the_nodes_in_any_order_and_commands_in_that_of_the_token)
{
    s_export_token (NODES_COUNT, NODES_COUNT);
    unsetenv ("CARTWHEEL_NODE");
    unsigned firsts = 0;
    for (unsigned i = 0; i < CLIENTS_COUNT; i++) {
        char why[256];
        cw_cluster_t cluster;
        credentials_t token;
        cr_assert_eq (cluster_find (&cluster, nullptr, &token, why, sizeof why), 0);
        cr_assert_str_eq (cluster.endpoints, IN_ORDER);
        cw_cluster_clear (&cluster);
        cr_assert_eq (cw_find_cluster (&cluster, nullptr, why, sizeof why), 0);
        firsts |= 1u << (cluster.endpoints[PORT_AT] - '1');
        cw_cluster_clear (&cluster);
    }
    cr_expect_eq (firsts, 0b111u);
}
