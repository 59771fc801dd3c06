/*  each_shard.c - see each_shard.h. */
#include "each_shard.h"

#include "tools/cli/connect.h"
#include "tools/cli/node_view.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static command_exit_t s_run_on (const options_t *options, const member_status_t *shard,
                                bytes_t cluster_id,
                                command_exit_t (*run) (const options_t *, cw_client_t *))
{
    AUTO_FREE char *name = print_text (shard->name, false),
                   *endpoint = print_text (shard->client, false);
    cw_certificate_t key = {0};
    AUTO (cw_destroy)
    cw_client_t *client = connect_member_key (options, shard->key, key.public_key)
                              ? connect_member (options, endpoint, &key, options->timeout_ms)
                              : NULL;
    cluster_check_expect (client, cluster_id);
    command_say ("going on with the shard %s", name);
    if (client)
        return run (options, client);
    command_say ("%s cannot be asked at %s; name it with --node", name, endpoint);
    return COMMAND_REFUSED;
}

command_exit_t each_shard_run (const options_t *options, cw_client_t *client,
                               command_exit_t (*run) (const options_t *, cw_client_t *))
{
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    if (result != COMMAND_DONE)
        return result;
    /* A node outside a cluster takes these commands too, such as `pause` before its `join`. */
    if (answer.status.members.count == 0) {
        answer_clear (&answer);
        if (command_ask_members (&answer, client) != CW_OK)
            command_say ("warning: the node is starting, or in no cluster. If it has several "
                         "shards, repeat this command when it is a member");
    }
    result = run (options, client);
    const member_status_t *own = node_view_own (&answer.status);
    for (size_t i = 0; own && i < answer.status.members.count && result == COMMAND_DONE; i++) {
        const member_status_t *member = &answer.status.members.items[i];
        if (!node_view_is_gone (member) && !bytes_equal (member->name, own->name) &&
            bytes_equal (node_view_name (member), node_view_name (own)))
            result = s_run_on (options, member, answer.status.cluster_id, run);
    }
    return result;
}
