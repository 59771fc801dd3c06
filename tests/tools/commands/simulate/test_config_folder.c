/*  test_config_folder.c - the conflicts between two configurations that `simulate` reports. */
#include "tests/tools/cases.h"
#include "tools/commands/simulate/config_folder.h"

#define NODE(name, client, peer, gossip, cluster)           \
    "node\n    name = " name "\n    data = data/" name "\n" \
    "listen\n    client = tcp://127.0.0.1:" #client "\n"    \
    "    peer = tcp://127.0.0.1:" #peer "\n"                \
    "    gossip = tcp://127.0.0.1:" #gossip "\n"            \
    "cluster\n    seeds = tcp://127.0.0.1:7103\n    name = " cluster "\n"

/*  The folder has this text as node10.cfg, beside node2.cfg. */
static void s_load_with (const char *text, size_t max)
{
    char *folder = cases_folder ();
    char *paths[] = {cases_write (folder, "node10.cfg", text),
                     cases_write (folder, "node2.cfg", NODE ("a", 7101, 7102, 7103, "shop")),
                     cases_write (folder, "notes.txt", "no configuration")};
    config_folder_t configs;
    capture_t messages = capture_begin (stderr);
    int rc = config_folder_load (&configs, folder, max);
    capture_end (&messages, rc != 0);
    if (rc == 0)
        cases_note ("%s, %s; b is %zu, c is %zu", configs.files[0], configs.files[1],
                    config_folder_find (&configs, "bc", 1), config_folder_find (&configs, "c", 1));
    config_folder_clear (&configs);
    EACH_ROW (path, paths)
        cases_remove (*path);
    cases_remove (folder);
}

static void s_load (const char *text)
{
    s_load_with (text, 2);
}

Test (config_folder, nodes_agree_on_the_cluster_and_share_no_address)
{
    static const case_t cases[] = {
        {NODE ("b", 7201, 7202, 7203, "shop"), "node2.cfg, node10.cfg; b is 1, c is 2"},
        {NODE ("a", 7201, 7202, 7203, "shop"), "...the same node/name..."},
        {NODE ("b", 7101, 7202, 7203, "shop"), "...the same client endpoint..."},
        {NODE ("b", 7201, 7102, 7203, "shop"), "...the same peer endpoint..."},
        {NODE ("b", 7201, 7202, 7103, "shop"), "...the same gossip endpoint..."},
        {NODE ("b", 7201, 7202, 7203, "other"), "...differ in cluster/name..."},
        {NODE ("b", 7201, 7202, 7203, "shop\n    n = 2"), "...differ in cluster/n;..."},
        {NODE ("b", 7201, 7202, 7203, "shop\n    partitions = 16"), "...cluster/partitions..."},
        {NODE ("b", 7201, 7202, 7203, "shop\n    colour = red"), "...node10.cfg...colour..."},
    };
    CASES_RUN (cases, s_load);
    s_load_with (cases[0].given, 1);
    cases_expect ("room for one node", "...has 2 nodes, but at most 1...");
}
