/*  health_checks.c - see health_checks.h. */
#include "health_checks.h"

#include "gateway.h"
#include "tools/common/print.h"

constexpr uint64_t LOOKS_MS = 60'000;

static void s_pinged (order_t *order)
{
    if (order->call.status == CW_TIMEOUT && order->reply.size == 0) /* A silent node is a 503. */
        order->call.status = CW_NO_NODE;
    if (order->call.status == CW_OK) {
        json_t *json = print_json (order->reply);
        json_object_del (json, "id");
        json_object_del (json, "clock");
        json_object_del (json, "prefixes");
        json_object_del (json, "user");
        exchange_write_json ((exchange_t *) order, json);
    }
    exchange_show_text (&order->task);
}

void health_checks_ping (exchange_t *self)
{
    gateway_t *gateway = self->gateway;
    GIVE (request, &gateway->ping, op, bytes_text ("ping"));
    self->order.request = &gateway->ping;
    self->order.raw = true;
    self->order.call.options.timeout_ms = gateway->options->timeout_ms;
    self->order.done = s_pinged;
    multiplexer_start (gateway->multiplexer, &self->order);
}

/*  The clients of the password need the gateway's own credentials, whatever a user's token gets. */
static void s_answer (exchange_t *exchange, const cluster_facts_t *facts)
{
    bool refused = exchange->gateway->token && facts->refusal[0];
    if (!refused && facts->readiness.state == READINESS_BLIND)
        health_checks_ping (exchange);
    else if (!refused && facts->readiness.state == READINESS_READY)
        exchange_answer_json (exchange, MHD_HTTP_OK, json_pack ("{s:s}", "status", "ok"));
    else {
        exchange_refuse (exchange, MHD_HTTP_SERVICE_UNAVAILABLE, "unavailable",
                         refused ? facts->refusal : facts->readiness.why);
        exchange_add_header (exchange, MHD_HTTP_HEADER_RETRY_AFTER, "1");
    }
}

void health_checks_ready (exchange_t *exchange)
{
    gateway_t *gateway = exchange->gateway;
    health_checks_t *self = &gateway->checks;
    self->until_ms = clock_now_ms () + LOOKS_MS;
    login_hold (&self->login, exchange->order.login);
    exchange->queue_entry.connection = exchange;
    queue_entry_move (&exchange->queue_entry, &self->waiting);
    health_checks_work (gateway);
}

void health_checks_work (gateway_t *gateway)
{
    health_checks_t *self = &gateway->checks;
    if (self->until_ms == 0)
        return;
    if (self->waiting.count == 0 && clock_now_ms () >= self->until_ms) {
        health_checks_clear (self);
        return;
    }
    while (self->waiting.count > 0 && gateway->cluster.readiness.state != READINESS_UNKNOWN) {
        exchange_t *exchange = TAILQ_FIRST (&self->waiting.all)->connection;
        queue_entry_move (&exchange->queue_entry, NULL);
        s_answer (exchange, &gateway->cluster);
    }
}

void health_checks_clear (health_checks_t *self)
{
    login_hold (&self->login, NULL);
    self->until_ms = 0;
}
