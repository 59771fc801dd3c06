/*  prefix_lookup.c - see prefix_lookup.h. */
#include "prefix_lookup.h"

#include "tools/commands/status/prefix_sample.h"

/*  Runs in a worker thread. */
static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *exchange = (exchange_t *) task;
    if (exchange_is_abandoned (exchange)) {
        exchange_note_late (exchange);
        return;
    }
    const prefix_sample_options_t sample = {.prefix = input_bytes (&exchange->input, "prefix"),
                                            .database = -1,
                                            .max_keys = PREFIX_SAMPLE_COUNT,
                                            .max_ms = PREFIX_SAMPLE_MS};
    json_t *result;
    exchange->order.call.status = prefix_sample_run (client, &sample, &result);
    multiplexer_keep_error (&exchange->order, client);
    if (result)
        exchange_write_json (exchange, result);
}

void prefix_lookup_begin (exchange_t *exchange)
{
    exchange_submit (exchange, exchange->gateway->slow_workers,
                     (task_t){.run = s_run, .done = exchange_show_text});
}
