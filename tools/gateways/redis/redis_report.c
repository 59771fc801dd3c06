/*  redis_report.c - see redis_report.h. */
#include "redis_report.h"

#include <inttypes.h>
#include <unistd.h>

#include "client/clock.h"
#include "key_count.h"
#include "tools/gateways/redis/sentinel/sentinel.h"

constexpr uint64_t TEXT_BYTES = 65'536;
#define SCRAPERS_COUNT 16u
constexpr uint64_t SCRAPER_IDLE_S = 10;
#define AT(member) offsetof (struct redis_figures, member)

typedef struct {
    size_t offset;
    const char *section, *name; /* in INFO */
    const char *metric;         /* after cartwheel_redis_; seconds are kept as microseconds */
    const char *help; /* also in docs/reference/metrics.md, by docs/site/metrics_page.py */
} figure_t;

static const figure_t s_figures[] = {
    {AT (connections), "clients", "connected_clients", "connections", "Open connections."},
    {AT (held_bytes), "memory", "used_memory", "held_bytes", "Memory for requests and replies."},
    {AT (accepted), "stats", "total_connections_received", "connections_accepted_total",
     "Connections accepted."},
    {AT (rejected), "stats", "rejected_connections", "connections_rejected_total",
     "Connections rejected, because 10,000 were open or `ulimit -n` was reached."},
    {AT (evicted), "stats", "evicted_clients", "connections_evicted_total",
     "Connections closed to keep `held_bytes` below 256 MiB, or 16 MiB for clients that have not "
     "logged in."},
    {AT (malformed), "stats", "protocol_errors", "protocol_errors_total",
     "Malformed or oversized requests."},
    {AT (wrong_passwords), "stats", "wrong_passwords", "wrong_passwords_total", "Failed logins."},
    {AT (commands), "stats", "total_commands_processed", "commands_total", "Commands answered."},
    {AT (command_us), "stats", "total_commands_usec", "command_seconds_total",
     "Total time from the commands' arrival to their replies."},
    {AT (refused), "stats", "refused_commands", "refused_total",
     "Commands rejected with `NOPERM` (redis.md#refusals)."},
    {AT (unavailable), "stats", "unavailable_commands", "unavailable_total",
     "Commands that failed because too few nodes answered."},
    {AT (overloaded), "stats", "overloaded_commands", "overloaded_total",
     "Commands rejected after a long wait (redis.md#overload)."},
    {AT (abandoned), "stats", "abandoned_commands", "abandoned_total",
     "Waiting writes that were dropped, because their client had hung up."},
    {AT (unknown), "stats", "unknown_outcomes", "unknown_total",
     "Commands with an unknown outcome."},
    {AT (merged), "stats", "merged_commands", "merged_commands_total",
     "Commands served by merging, usually for lack of a majority, or by owners that were catching "
     "up (redis.md#without-a-majority)."},
    {AT (resent), "stats", "resent_writes", "resent_writes_total",
     "Unconditional writes that were retried, because an attempt got no answer."},
    {AT (spared), "stats", "spared_renewals", "spared_renewals_total",
     "TTL refreshes that were answered from a read (redis.md#lazy-renewals)."},
    {AT (batches), "stats", "rounds", "rounds_total", "Reads sent to the nodes."},
    {AT (writes), "stats", "round_writes", "writes_total", "Writes sent to the nodes."},
    {AT (conflicts), "stats", "round_conflicts", "conflicts_total",
     "Linearizable writes that failed because another client wrote first "
     "(redis.md#locks-and-limits). If it nears `writes_total`, many clients write one key."},
    {AT (turns), "stats", "round_turns", "turns_total",
     "Leases taken to write a key that other gateways write too (redis.md#a-hot-key)."},
    {0},
};

static const struct {
    const char *name, *lines;
} s_sections[] = {
    {"server", "# Server\r\nredis_version:" REDIS_VERSION "\r\ncartwheel_version:" PACKAGE_VERSION
               "\r\nredis_mode:standalone\r\n"},
    {"clients", "# Clients\r\nblocked_clients:0\r\n"},
    {"memory", "# Memory\r\nmaxmemory:0\r\nmaxmemory_policy:noeviction\r\n"},
    {"persistence", "# Persistence\r\nloading:0\r\n"},
    {"stats", "# Stats\r\n"},
    {"refusals", "# Refusals\r\n"},
    {"replication", "# Replication\r\n"},
    {"cluster", "# Cluster\r\ncluster_enabled:0\r\n"},
    {"keyspace", "# Keyspace\r\n"},
};

static uint64_t s_value (const service_t *service, const figure_t *figure)
{
    uint64_t value;
    memcpy (&value, (const char *) &service->figures + figure->offset, sizeof value);
    return value;
}

static bool s_is_wanted (const action_t *action, const char *section)
{
    for (const bytes_t *word = action->words + 1; word < action->words + action->count; word++)
        if (resp_is (*word, section) || resp_is (*word, "all") || resp_is (*word, "default") ||
            resp_is (*word, "everything"))
            return true;
    return action->count == 1;
}

/*  Tools expect `expires` and `avg_ttl`. A listing of keys cannot tell them, so both are 0. */
static void s_write_lists (const job_t *job, const char *section, buffer_t *text)
{
    const service_t *service = job->caller->service;
    const uint64_t *keys = key_count_result (job);
    const refused_command_t *refused = service->refusals.commands;
    for (size_t i = 0; i < service->refusals.count && !strcmp (section, "refusals"); i++)
        buffer_print (text, "refused_command_%s:%" PRIu64 "\r\n", refused[i].name,
                      refused[i].count);
    for (unsigned i = 0; i < REDIS_LAYOUT_DATABASES_COUNT && !strcmp (section, "keyspace"); i++)
        if (keys && keys[i] > 0)
            buffer_print (text, "db%u:keys=%" PRIu64 ",expires=0,avg_ttl=0\r\n", i, keys[i]);
}

static void s_write_role (const service_t *service, buffer_t *text)
{
    endpoint_t master;
    sentinel_role_t role = sentinel_role (service, &master);
    if (role != SENTINEL_MASTER)
        buffer_print (text,
                      "role:slave\r\nmaster_host:%s\r\nmaster_port:%u\r\nmaster_link_status:%s\r\n"
                      "master_sync_in_progress:0\r\nslave_read_only:0\r\n",
                      master.host, master.port, role == SENTINEL_REPLICA ? "up" : "down");
    else
        buffer_print (text, "role:master\r\n");
    buffer_print (text, "connected_slaves:0\r\n");
}

bool redis_report_info (job_t *job)
{
    const service_t *service = job->caller->service;
    action_t *action = &job->action;
    if (job->step++ == 0 && s_is_wanted (action, "keyspace")) {
        /* A bare INFO does not wait for the count, because clients send it when they connect. */
        key_count_start (job, action->count > 1 || job->caller->counts_keys);
        return false;
    }
    buffer_t text;
    buffer_init (&text, TEXT_BYTES);
    for (size_t i = 0; i < sizeof s_sections / sizeof *s_sections; i++) {
        if (!s_is_wanted (action, s_sections[i].name))
            continue;
        buffer_print (&text, "%s%s", text.size ? "\r\n" : "", s_sections[i].lines);
        if (i == 0)
            buffer_print (&text,
                          "process_id:%d\r\ntcp_port:%u\r\nuptime_in_seconds:%" PRIu64 "\r\n",
                          getpid (), service->port, (clock_now_ms () - service->began_ms) / 1000);
        for (const figure_t *figure = s_figures; figure->name; figure++)
            if (!strcmp (figure->section, s_sections[i].name))
                buffer_print (&text, "%s:%" PRIu64 "\r\n", figure->name, s_value (service, figure));
        if (!strcmp (s_sections[i].name, "replication"))
            s_write_role (service, &text);
        s_write_lists (job, s_sections[i].name, &text);
    }
    resp_verbatim (&action->reply, buffer_view (&text));
    buffer_clear (&text);
    return true;
}

static void s_write_label (const char *start, bytes_t value, buffer_t *text)
{
    buffer_print (text, "%s=\"", start);
    for (size_t i = 0; i < value.size; i++)
        buffer_print (text, "%s%c", strchr ("\"\\", value.data[i]) ? "\\" : "", value.data[i]);
    buffer_print (text, "\"");
}

static void s_write_head (const char *name, const char *help, buffer_t *text)
{
    buffer_print (text, "# HELP cartwheel_redis_%s %s\n# TYPE cartwheel_redis_%s %s\n", name, help,
                  name, strstr (name, "_total") ? "counter" : "gauge");
}

/*  By these labels, the alerts leave out what `cartwheel web` says of the same gateway. */
static void s_write_identity (const service_t *service, buffer_t *text)
{
    s_write_head ("info", "Always 1, with the labels `gateway` and `machine`.", text);
    s_write_label ("cartwheel_redis_info{gateway", service->identity.address, text);
    s_write_label (",machine", service->identity.name, text);
    buffer_print (text, "} 1\n");
}

static void s_write_metrics (const service_t *service, buffer_t *text)
{
    s_write_identity (service, text);
    for (const figure_t *figure = s_figures; figure->name; figure++) {
        const char *name = figure->metric;
        s_write_head (name, figure->help, text);
        buffer_print (text, "cartwheel_redis_%s %.15g\n", name,
                      (double) s_value (service, figure) / (strstr (name, "_seconds") ? 1e6 : 1));
    }
    slow_log_write_histogram (&service->slow_log, service->figures.commands,
                              service->figures.command_us, text);
    const refused_command_t *refused = service->refusals.commands;
    const char *name = "refused_commands_total";
    s_write_head (name, "Commands rejected with `NOPERM`, by the label `command`.", text);
    for (size_t i = 0; i < service->refusals.count; i++)
        buffer_print (text, "cartwheel_redis_%s{command=\"%s\"} %" PRIu64 "\n", name,
                      refused[i].name, refused[i].count);
    name = "certificate_expiry_timestamp_seconds";
    s_write_head (name, "When the TLS certificate in use expires; not in `INFO`.", text);
    if (service->tls->enabled)
        buffer_print (text, "cartwheel_redis_%s %" PRIu64 "\n", name,
                      service->tls->expiry_ms / 1000);
}

/*  Returns the status code. */
static unsigned s_write_page (const service_t *service, const char *path, buffer_t *text)
{
    if (!strcmp (path, "/metrics")) {
        s_write_metrics (service, text);
        return MHD_HTTP_OK;
    }
    if (!strcmp (path, "/ping")) {
        bool serves = service_has_node (service, service->logins && !service->password);
        buffer_print (text, "%s\n",
                      serves ? "a node answers" : cluster_facts_explain (&service->cluster));
        return serves ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE;
    }
    if (!strcmp (path, "/ready")) {
        bool ready = service_readiness (service) == READINESS_READY;
        buffer_print (text, "%s\n", ready ? "the gateway serves" : service_explain (service));
        return ready ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE;
    }
    buffer_print (text, "unknown path; the paths are /metrics, /ping and /ready\n");
    return MHD_HTTP_NOT_FOUND;
}

static enum MHD_Result s_handle (void *service, struct MHD_Connection *connection, const char *path,
                                 const char *method, const char *version, const char *upload,
                                 size_t *upload_size, void **state)
{
    (void) method, (void) version, (void) upload, (void) upload_size, (void) state;
    buffer_t text;
    buffer_init (&text, TEXT_BYTES);
    unsigned code = s_write_page (service, path, &text);
    struct MHD_Response *response =
        MHD_create_response_from_buffer (text.size, text.data, MHD_RESPMEM_MUST_COPY);
    buffer_clear (&text);
    if (!response)
        return MHD_NO;
    MHD_add_response_header (response, MHD_HTTP_HEADER_CONTENT_TYPE, "text/plain; version=0.0.4");
    enum MHD_Result result = MHD_queue_response (connection, code, response);
    MHD_destroy_response (response);
    return result;
}

command_exit_t redis_report_serve (service_t *service, http_server_t *http)
{
    const http_server_options_t serving = {.handle = s_handle,
                                           .argument = service,
                                           .connections = SCRAPERS_COUNT,
                                           .connection_bytes = LIMIT_HTTP_CONNECTION_BYTES,
                                           .idle_s = SCRAPER_IDLE_S};
    command_exit_t result =
        listener_resolve (&http->listener, "--metrics",
                          options_text (service->options, "--metrics"), "127.0.0.1:7191");
    return result == COMMAND_DONE ? http_server_begin (http, &serving) : result;
}
