/*  gateway_monitor.c - see gateway_monitor.h. */
#include "gateway_monitor.h"

#include <stdlib.h>
#include <string.h>

#include "client/clock.h"
#include "messages/memory.h"
#include "tools/common/print.h"

constexpr uint64_t MEASURE_MS = 2'000;
constexpr uint64_t LEND_MS = 1'000; /* between two choices of a token */

/*  Any client may read a report, so it has no names of files or users. */
static const char *const s_flags[] = {"--users",        "--password",    "--token",  "--no-merge",
                                      "--no-discovery", "--allow-flush", "--strict", NULL};
static const char *const s_values[] = {"--relaxed",  "--exact", "--max-wait", "--quorum",
                                       "--r",        "--w",     "--timeout",  "--lazy-renewal",
                                       "--sessions", NULL};

static bool s_is_among (const char *name, const char *const *names)
{
    while (*names && strcmp (name, *names) != 0)
        names++;
    return *names != NULL;
}

static char *s_list_options (const options_t *options)
{
    buffer_t text;
    buffer_init (&text, SIZE_MAX);
    for (size_t i = 0; i < options->given_count; i++) {
        const option_given_t *given = &options->given[i];
        bool valued = s_is_among (given->option->name, s_values);
        if (!valued && !s_is_among (given->option->name, s_flags))
            continue;
        char *value = valued ? print_word (bytes_text (given->value)) : NULL;
        buffer_print (&text, "%s%s%s%s", text.size > 0 ? " " : "", given->option->name,
                      value ? " " : "", value ? value : "");
        free (value);
    }
    char *list = memory_text (text.data, text.size);
    buffer_clear (&text);
    return list;
}

void gateway_monitor_describe (gateway_status_t *report, const options_t *options,
                               const listener_t *listener)
{
    char *address = print_format ("%s%s://%s", options->command->name,
                                  listener->tls.enabled ? "s" : "", listener->text);
    char *list = s_list_options (options);
    member_file_introduce (options, address, report);
    GIVE (gateway_status, report, options, member_file_fit (list, LIMIT_GATEWAY_OPTIONS_BYTES));
    free (list);
    free (address);
}

void gateway_monitor_measure (gateway_monitor_t *self, gateway_counts_t counts,
                              histogram_t *latencies)
{
    uint64_t now_ms = clock_now_ms ();
    if (now_ms < self->measured_ms + MEASURE_MS)
        return;
    gateway_status_t *report = &cluster_monitor_lock (self->cluster)->report;
    double seconds = (double) (now_ms - self->measured_ms) / 1000;
    self->measured_ms = now_ms;
    GIVE (gateway_status, report, request_rate,
          (double) (counts.requests - report->requests) / seconds);
    GIVE (gateway_status, report, error_rate, (double) (counts.errors - report->errors) / seconds);
    GIVE (gateway_status, report, requests, counts.requests);
    GIVE (gateway_status, report, errors, counts.errors);
    GIVE (gateway_status, report, rejected, counts.rejected);
    if (self->tls->enabled)
        GIVE (gateway_status, report, certificate_expiry, self->tls->expiry_ms);
    GIVE (gateway_status, report, p99, histogram_percentile (latencies, 99));
    histogram_clear (latencies);
    if (HAS (gateway_status, report, patterns)) {
        GIVE (gateway_status, report, overloaded, counts.overloaded);
        GIVE (gateway_status, report, refused, counts.refused);
        GIVE (gateway_status, report, merged, counts.merged);
    }
    cluster_monitor_unlock (self->cluster, false);
}

static void s_lend (gateway_monitor_t *self, monitor_plan_t *plan, uint64_t now_ms)
{
    const cluster_facts_t *facts = self->facts;
    if (plan->token_id &&
        (now_ms < self->lent_until_ms || facts->readiness.state == READINESS_UNREADY))
        return;
    size_t first = self->slot + (plan->token_id && plan->token_id == facts->refused_token_id);
    const login_t *login = plan->borrows || facts->refusal[0]
                               ? login_table_in_use (self->logins, &self->attempts, first)
                               : NULL;
    plan->token_id = login ? login->serial : 0;
    if (login) {
        plan->token = login->token;
        self->slot = login->slot;
        self->lent_until_ms = now_ms + LEND_MS;
    }
}

void gateway_monitor_tend (gateway_monitor_t *self, bool judges, bool has_clients)
{
    uint64_t now_ms = clock_now_ms ();
    monitor_plan_t *plan = cluster_monitor_lock (self->cluster);
    bool had_token = plan->token_id != 0;
    if (self->logins)
        s_lend (self, plan, now_ms);
    bool urgent = (judges && !plan->needs_readiness) || (plan->token_id && !had_token);
    plan->needs_readiness = judges;
    plan->busy_ms = has_clients ? now_ms : plan->busy_ms;
    cluster_monitor_unlock (self->cluster, urgent);
}
