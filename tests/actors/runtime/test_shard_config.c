/*  test_shard_config.c - the names, ports, folders and shares of shards. */
#include "actors/runtime/config/shard_config.h"

#include <criterion/criterion.h>
#include <string.h>

#define NODE                                                                           \
    "node\n    name = db\n    data = /data\nlisten\n    client = tcp://0.0.0.0:7101\n" \
    "    peer = tcp://10.0.0.1:7102\n    gossip = tcp://10.0.0.1:7103\n"               \
    "    monitor = tcp://10.0.0.1:7104\n    local = tcp://127.0.0.1:6000\n"            \
    "advertise\n    client = tcp://db.example:8101\nsecurity\n    trusted = yes\n"     \
    "cluster\n    name = demo\n    seeds = tcp://10.0.0.9:7103\nstore\n    cache = 8GB\n"

/*  Returns the configuration, or NULL if its errors contain `error`. */
static config_t *s_read (char *shards, char *more, const char *error)
{
    buffer_t mistakes;
    buffer_init (&mistakes, 1u << 20);
    const config_source_t source = {.file = "db.cfg",
                                    .text = bytes_text (NODE),
                                    .overrides = (char *[]){shards, more},
                                    .count = more ? 2 : 1};
    config_t *config = config_read (&source, &mistakes);
    if (error)
        cr_assert (!config && memmem (mistakes.data, mistakes.size, error, strlen (error)));
    else
        cr_assert_not_null (config);
    buffer_clear (&mistakes);
    return config;
}

Test (shard_config, the_first_shard_is_the_node_with_a_share)
{
    char why[LIMIT_SENTENCE_BYTES];
    config_t *node = s_read ("node/shards=4", NULL, NULL);
    config_t *first = shard_config_new (node, 0, 4, why);
    cr_assert_eq (shard_config_set (node), 0xf);
    cr_assert_str_eq (first->settings.name, "db");
    cr_assert_str_eq (first->data, "/data");
    cr_assert_str_eq (first->local, node->local);
    cr_assert_str_eq (first->settings.seeds[0], "tcp://10.0.0.9:7103");
    cr_assert_eq (first->cache_bytes, UINT64_C (2) << 30);
    cr_assert_eq (first->settings.hints_bytes, 256u << 20);
    cr_assert_eq (settings_share (&first->settings, first->settings.repair_bytes), 8u << 20);
    config_destroy (&first);
    config_destroy (&node);
}

Test (shard_config, further_shards_take_the_next_ports_and_leave_the_spare_ones_free)
{
    char why[LIMIT_SENTENCE_BYTES];
    config_t *node = s_read ("node/shards=64", NULL, NULL);
    config_t *second = shard_config_new (node, 1, 64, why);
    config_t *thirteenth = shard_config_new (node, 12, 64, why);
    cr_assert_eq (shard_config_set (node), UINT64_MAX);
    cr_assert_str_eq (second->settings.name, "db#2");
    cr_assert_str_eq (second->settings.shard_of, "db");
    cr_assert_str_eq (second->data, "/data/shard-2");
    cr_assert_str_eq (second->client, "tcp://0.0.0.0:7105");
    cr_assert_str_eq (second->settings.client, "tcp://db.example:8105");
    cr_assert_str_eq (second->settings.monitor, "tcp://10.0.0.1:7108");
    cr_assert_str_empty (second->local);
    cr_assert_eq (second->settings.seeds_count, 1);
    cr_assert_str_eq (second->settings.seeds[0], "tcp://10.0.0.1:7103");
    cr_assert_str_eq (thirteenth->peer, "tcp://10.0.0.1:7202");
    config_destroy (&thirteenth);
    config_destroy (&second);
    config_destroy (&node);
}

Test (shard_config, ports_that_do_not_fit_are_refused_by_the_setting)
{
    s_read ("node/shards=0", NULL, "node/shards");
    s_read ("node/shards=65", NULL, "node/shards");
    s_read ("node/shards=2", "listen/peer=tcp://10.0.0.1:7107",
            "node/shards: listen/peer of shard 1 and listen/gossip of shard 2 would both need");
    s_read ("node/shards=4", "security/spare=10", "while the secret changes");
    s_read ("node/shards=3", "listen/peer=tcp://10.0.0.1:65530", "shard 3 would need a port above");
}
