/*  count.c - POST /keys/KEY: adds to the count of a key or of a field.
 *
 *  The clients of the worker threads keep the tickets, so an add counts once regardless of
 *  retries.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "gateway.h"
#include "messages/limits.h"

/*  Runs in a worker thread. */
static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *self = (exchange_t *) task;
    int64_t count;
    const cw_add_options_t with = {.size = sizeof with, .field = self->order.field};
    self->order.call.status = cw_add_with (client, self->key.data, self->key.size, self->amount,
                                           &self->order.call.options, &with, &count);
    snprintf (self->order.why, sizeof self->order.why, "%s", cw_error (client));
    if (self->order.call.status == CW_OK)
        exchange_write_json (self, json_pack ("{s:I}", "count", (json_int_t) count));
}

/*  Reads the parameter `amount`, 1 by default. Returns -1 after responding with an error. */
static int s_take_amount (exchange_t *self)
{
    bytes_t given;
    if (exchange_bytes (self, "amount", &given))
        return -1;
    char text[32], *end = text;
    snprintf (text, sizeof text, "%.*s", (int) given.size, (const char *) given.data);
    errno = 0;
    self->amount = given.size > 0 ? strtoll (text, &end, 10) : 1;
    bool good = given.size == (size_t) (end - text) && !errno && self->amount <= LIMIT_COUNT_MOST &&
                self->amount >= -LIMIT_COUNT_MOST;
    bytes_clear (&given);
    if (good)
        return 0;
    exchange_refuse (self, MHD_HTTP_BAD_REQUEST, "bad_request",
                     "amount must be a whole number from -2^53 to 2^53");
    return -1;
}

void count_begin (exchange_t *self)
{
    unsigned timeout_ms = (unsigned) self->gateway->options->timeout_ms;
    if (exchange_quorum (self) || exchange_number (self, "timeout", 1, 60000, &timeout_ms) ||
        exchange_field (self) || s_take_amount (self))
        return;
    self->order.call.options.timeout_ms = (int) timeout_ms;
    self->order.task = (task_t){.run = s_run, .done = exchange_show_text};
    workers_submit (self->gateway->workers, &self->order.task);
}
