/*  user_lookup.c - see user_lookup.h. */
#include "user_lookup.h"

#include "client/answer.h"
#include "tools/cli/user_report.h"

/*  Runs in a worker thread. */
static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *exchange = (exchange_t *) task;
    answer_t answer;
    request_t request = {0};
    GIVE_ADMIN (&request, action, bytes_text ("list"));
    exchange->order.call.status = answer_ask (&answer, client, "user", &request);
    multiplexer_keep_error (&exchange->order, client);
    if (exchange->order.call.status != CW_OK)
        return;
    json_t *users = json_array ();
    for (size_t i = 0; i < answer.user.users.count; i++)
        json_array_append_new (users, user_report_describe (&answer.user.users.items[i]));
    exchange_write_json (exchange, json_pack ("{s:o}", "users", users));
    answer_clear (&answer);
}

void user_lookup_begin (exchange_t *exchange)
{
    exchange_submit (exchange, exchange->gateway->slow_workers,
                     (task_t){.run = s_run, .done = exchange_show_text});
}
