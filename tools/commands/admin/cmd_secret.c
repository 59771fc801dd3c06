/*  cmd_secret.c - `cartwheel secret`: shows or makes a secret, and finishes its change.
 *  core/secret_change.h has the steps of `finish`.
 */
#include <poll.h>

#include "client/call.h"
#include "client/clock.h"
#include "core/secret_change.h"
#include "messages/endpoint.h"
#include "tools/cli/command.h"
#include "tools/cli/connect.h"
#include "tools/cli/local_secret.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/*  Sends the op to one member, with the action unless that is NULL. Unless `spare` is 0, the port
 *  at that offset is tried too. `polls`: as command_poll does. */
static command_exit_t s_ask (const options_t *options, bytes_t cluster_id,
                             const member_status_t *member, uint16_t spare, const char *op,
                             const char *action, answer_t *answer, bool polls)
{
    request_t request = {0};
    AUTO_FREE char *endpoint = print_text (member->client, false);
    options_t one = *options;
    one.endpoints = endpoint;
    one.spare = spare;
    if (action)
        GIVE_ADMIN (&request, action, bytes_text (action));
    AUTO (cw_destroy)
    cw_client_t *client = connect_member (&one, one.endpoints, one.server_keys, one.timeout_ms);
    cluster_check_expect (client, cluster_id);
    cw_status_t status =
        client ? (polls ? command_poll : answer_ask) (answer, client, op, &request) : CW_NO_NODE;
    command_exit_t result = status == CW_OK ? COMMAND_DONE
                            : client        ? command_fail (client, status)
                                            : command_fail_reply ("a member has no endpoint");
    /* A member that knows the new secret and still refuses has given its own reason. */
    if (status == CW_FORBIDDEN && call_reason (client) != REASON_UNKNOWN_TOKEN)
        command_say ("the change is waiting at %.*s for that reason; run this again afterwards",
                     (int) member->name.size, member->name.data);
    else if (result != COMMAND_DONE)
        command_say (
            "the change has stopped at %.*s. Each member must be running, have had "
            "SIGHUP with both lines, and have the same security/spare; then run this again",
            (int) member->name.size, member->name.data);
    return result;
}

/*  Waits until the member reaches all others, for `wait_ms` at most. */
static command_exit_t s_await (const options_t *options, bytes_t cluster_id,
                               const member_status_t *member, uint16_t spare, uint64_t wait_ms)
{
    for (uint64_t until_ms = clock_now_ms () + wait_ms;;) {
        AUTO (answer_clear) answer_t answer = {.status = {.has = 0}};
        poll (NULL, 0, wait_ms > 0 ? SECRET_CHANGE_RECONNECT_MS : 0);
        command_exit_t result =
            s_ask (options, cluster_id, member, spare, "status", NULL, &answer, wait_ms > 0);
        if (result != COMMAND_DONE)
            return result;
        bytes_t name = answer.status.node;
        if (!bytes_equal (name, member->name)) {
            command_say ("%.*s answers at the address of %.*s; give each member its own "
                         "advertise/client, then run this again",
                         (int) name.size, name.data, (int) member->name.size, member->name.data);
            return COMMAND_REFUSED;
        }
        const member_status_t *away = secret_change_find_absent (&answer.status);
        bool whole = secret_change_reaches_all (&answer.status), late = clock_now_ms () >= until_ms;
        if (!whole && late && away == NULL)
            command_say ("%.*s is still starting; run this again when it is up",
                         (int) member->name.size, member->name.data);
        else if (!whole && late)
            command_say ("%.*s does not reach %.*s; start that member, or remove it if it will "
                         "never return; then run this again",
                         (int) member->name.size, member->name.data, (int) away->name.size,
                         away->name.data);
        if (whole || late)
            return whole ? COMMAND_DONE : COMMAND_REFUSED;
    }
}

static command_exit_t s_step (const options_t *options, const status_reply_t *status,
                              const key_step_t *step)
{
    const member_status_t *member = &status->members.items[step->member];
    uint16_t spare = step->spare ? status->spare : 0;
    command_exit_t result = step->action ? s_ask (options, status->cluster_id, member, spare,
                                                  "secret", step->action, NULL, false)
                                         : COMMAND_DONE;
    return result == COMMAND_DONE && step->awaits
               ? s_await (options, status->cluster_id, member, spare, step->wait_ms)
               : result;
}

/* ---- users without a new token ---- */

static void s_name_locked_out (const user_status_list_t *users, json_t *names)
{
    for (size_t i = 0; i < users->count; i++) {
        const user_status_t *user = &users->items[i];
        bool survives = false;
        for (size_t k = 0; k < user->uses.count; k++)
            survives = survives || !user->uses.items[k].former;
        if (survives)
            continue;
        json_array_append_new (names, print_json_bytes (user->name));
        command_say ("the user %.*s has no token under the new secret, so the change locks it out "
                     "until `cartwheel user rotate`",
                     (int) user->name.size, user->name.data);
    }
}

/* ---- the command ---- */

static command_exit_t s_finish (const options_t *options, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    const status_reply_t *status = &answer.status;
    if (result == COMMAND_DONE && (status->secret.size == 0 || status->members.count == 0)) {
        command_say ("this node has begun no change, or is starting; give each node a secret of "
                     "two lines, and SIGHUP (see security.md)");
        result = COMMAND_REFUSED;
    }
    AUTO (answer_clear) answer_t users = {0};
    json_auto_t *names = json_array ();
    if (result == COMMAND_DONE)
        result = s_ask (options, status->cluster_id, &status->members.items[0], status->spare,
                        "user", "list", &users, false);
    if (result == COMMAND_DONE)
        s_name_locked_out (&users.user.users, names);
    key_step_t step;
    bool force = options_given (options, "--force");
    for (size_t i = 0;
         result == COMMAND_DONE && secret_change_step (i, status->members.count, force, &step); i++)
        result = s_step (options, status, &step);
    if (options->json)
        print_json_line (
            json_pack ("{s:b,s:O}", "done", result == COMMAND_DONE, "locked_out", names), stdout,
            2);
    else if (result == COMMAND_DONE)
        puts ("All members use the new secret. Where its file has two lines, delete the first, and "
              "send SIGHUP.");
    return result;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    secrets_t secrets;
    const char *action = options->arguments[0];
    if (strcmp (action, "finish") == 0 && options->certificate)
        return s_finish (options, client);
    if (strcmp (action, "new") == 0)
        credentials_new_secret (secrets.current.text);
    else if (local_secret_find (&secrets, true) != 0 || secrets.current.kind == SECRET_NONE) {
        command_say ("this user has no secret here; run this as a node's user on its machine, or "
                     "set " SECRET_VARIABLE);
        return COMMAND_REFUSED;
    }
    if (options->json)
        print_json_line (json_pack ("{s:s}", "secret", secrets.current.text), stdout, 2);
    else
        puts (secrets.current.text);
    return COMMAND_DONE;
}

static const char *s_check (const options_t *options)
{
    const char *action = options->arguments[0];
    if (strcmp (action, "finish") == 0)
        return NULL;
    if (strcmp (action, "show") != 0 && strcmp (action, "new") != 0)
        return "the action must be show, new or finish";
    return options_given (options, "--force") ? "--force belongs to `secret finish`" : NULL;
}

static const option_t s_options[] = {
    {"--force", .help = "with finish: shut out clients that have no new token yet"},
    {0},
};

const command_t command_secret = {
    .name = "secret",
    .synopsis = "ACTION",
    .summary = "Show, make or change the cluster's secret",
    .help = "`show` prints the secret of this machine's node. `new` prints a fresh one, and "
            "changes nothing.\n\n"
            "`finish` ends a change of the secret, or the securing of an open cluster: the members "
            "switch to the new keys in turn, and close the old ones. It needs all members. It "
            "fails if a client without a new token has asked within a minute. It names the users "
            "that have no new token; they keep their rights for `user rotate`. See security.md for "
            "the earlier steps.",
    .example = "  cartwheel secret show\n",
    .options = s_options,
    .completions = "show new finish",
    .min_arguments = 1,
    .max_arguments = 1,
    .json = true,
    .check = s_check,
    .run = s_run,
};
