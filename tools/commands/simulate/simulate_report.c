/*  simulate_report.c - see simulate_report.h. */
#include "simulate_report.h"

#include <inttypes.h>
#include <string.h>

#include "core/quorum_rule.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static const char *const s_phases[PHASE_COUNT] = {"before", "during", "after"};
static const char *const s_moments[PHASE_COUNT] = {"before the failure", "during the failure",
                                                   "after the failure"};

static const experience_t *s_experience (const trial_t *trial, bool read, phase_t phase)
{
    return read ? &trial->users->reads[phase] : &trial->users->writes[phase];
}

static uint64_t s_failed (const experience_t *experience)
{
    uint64_t failed = 0;
    for (int status = 0; status < STATUS_COUNT; status++)
        failed += trial_clients_are_served ((status_t) status) ? 0 : experience->outcomes[status];
    return failed;
}

/*  Sums reads and writes of a phase: all of them, or the failed ones. */
static uint64_t s_sum (const trial_t *trial, phase_t phase, bool failed)
{
    uint64_t sum = 0;
    for (int read = 0; read < 2; read++) {
        const experience_t *experience = s_experience (trial, read, phase);
        sum += failed ? s_failed (experience) : experience->count;
    }
    return sum;
}

static uint64_t s_total (const trial_t *trial, bool failed)
{
    return s_sum (trial, PHASE_BEFORE, failed) + s_sum (trial, PHASE_DURING, failed) +
           s_sum (trial, PHASE_AFTER, failed);
}

bool simulate_report_is_good (const trial_t *trial)
{
    return !trial->sim->failed && trial->lost == 0 && s_total (trial, true) == 0;
}

/* ---- the sentence ---- */

/*  Writes a possible reason why nodes do not find each other. */
static void s_write_seed_advice (const trial_t *trial, FILE *file)
{
    const scenario_t *plan = &trial->sim->plan;
    for (size_t i = 0; i < plan->nodes_count; i++)
        for (size_t k = 0; k < plan->own[i].seeds_count; k++) {
            bool known = false;
            for (size_t j = 0; j < plan->nodes_count; j++)
                known = known || !strcmp (plan->own[i].seeds[k], plan->own[j].gossip);
            if (!known) {
                fprintf (file, "%s has %s in cluster/seeds, but no node has that gossip endpoint.",
                         plan->own[i].name, plan->own[i].seeds[k]);
                return;
            }
        }
    fputs ("check cluster/seeds. A new node joins the nodes listed there, or starts a new cluster "
           "if it is listed first.",
           file);
}

static void s_write_errors (const trial_t *trial, FILE *file)
{
    const char *between = "Clients saw errors:";
    for (phase_t phase = PHASE_BEFORE; phase < PHASE_COUNT; phase++) {
        uint64_t failed = s_sum (trial, phase, true);
        if (failed > 0) {
            fprintf (file, "%s %" PRIu64 " of %" PRIu64 " requests failed %s", between, failed,
                     s_sum (trial, phase, false), s_moments[phase]);
            between = ",";
        }
    }
    fputs (s_total (trial, true) > 0 ? "." : "", file);
}

/*  Describes the worst finding. The caller frees the string. */
static char *s_sentence (const trial_t *trial)
{
    const sim_t *sim = trial->sim;
    char *text = NULL;
    size_t size;
    FILE *file = open_memstream (&text, &size);
    if (!file)
        return memory_string ("");
    if (!trial->founded && !strcmp (sim->checker, "ready")) {
        fputs ("These nodes do not become one cluster: ", file);
        s_write_seed_advice (trial, file);
    } else if (sim->failed)
        fprintf (file,
                 "The simulation found a bug in Cartwheel (%s): %s. Please report it, with these "
                 "files and the seed; node1 is the node of the first file.",
                 sim->checker, sim->what);
    else if (simulate_report_is_good (trial))
        fputs ("Clients saw no error, and nothing that was acknowledged is lost.", file);
    else {
        if (trial->lost > 0)
            fprintf (file, "%" PRIu64 " writes that had been acknowledged are lost. ", trial->lost);
        s_write_errors (trial, file);
    }
    fclose (file);
    return text;
}

/* ---- text ---- */

static char *s_ms (uint64_t us)
{
    return print_format ("%.2f", (double) us / 1e3);
}

/*  "1137 ok, 368 not_found"; the caller frees it. */
static char *s_answers (const experience_t *experience)
{
    char *text = memory_string ("");
    for (int status = 0; status < STATUS_COUNT; status++) {
        uint64_t count = experience->outcomes[status];
        if (count == 0)
            continue;
        const char *name = status == STATUS_NO_NODE ? "no answer" : status_name ((status_t) status);
        print_append (&text, "%s%" PRIu64 " %s", *text ? ", " : "", count, name);
    }
    return text;
}

static void s_print_clients (const trial_t *trial)
{
    static const char *const titles[] = {"LATENCY IN MS", "",     ">REQUESTS", ">FAILED", ">P50",
                                         ">P99",          ">MAX", "ANSWERS",   NULL};
    table_t table;
    table_begin (&table, titles);
    for (int read = 1; read >= 0; read--)
        for (phase_t phase = PHASE_BEFORE; phase < PHASE_COUNT; phase++) {
            const experience_t *experience = s_experience (trial, read, phase);
            if (experience->count == 0)
                continue;
            table_add (&table, memory_string (read ? "reads" : "writes"));
            table_add (&table, memory_string (s_phases[phase]));
            table_add (&table, print_format ("%" PRIu64, experience->count));
            table_add (&table, print_format ("%" PRIu64, s_failed (experience)));
            table_add (&table, s_ms (histogram_percentile (&experience->latency, 50)));
            table_add (&table, s_ms (histogram_percentile (&experience->latency, 99)));
            table_add (&table, s_ms (histogram_max (&experience->latency)));
            table_add (&table, s_answers (experience));
        }
    table_print (&table, stdout);
    table_end (&table);
}

/*  Prints the notes below the table. */
static void s_print_notes (const trial_t *trial)
{
    const settings_t *settings = &trial->sim->plan.own[0];
    quorum_rule_t rule = quorum_rule_at (settings, trial->replicas ? trial->replicas : settings->n);
    uint64_t unavailable = 0, conflicts = 0;
    for (phase_t phase = PHASE_BEFORE; phase < PHASE_COUNT; phase++) {
        unavailable += trial->users->reads[phase].outcomes[STATUS_UNAVAILABLE] +
                       trial->users->writes[phase].outcomes[STATUS_UNAVAILABLE];
        conflicts += trial->users->reads[phase].conflicts;
    }
    putchar ('\n');
    if (unavailable > 0)
        printf (
            "unavailable: fewer nodes than r = %u for a read, or w = %u for a write, could answer "
            "for the key;\n             not_found needs answers from r of the key's own nodes\n",
            rule.r, rule.w);
    if (trial->lost > 0)
        printf ("lost: a power cut loses writes that are not yet on disk (store/durability), and "
                "with w = %u\n      there may be no other copy\n",
                rule.w);
    if (conflicts > 0)
        printf ("%" PRIu64 " read%s showed more than one value, for the application to merge\n",
                conflicts, conflicts == 1 ? "" : "s");
    printf ("assumed: %.1f to %.1f ms between nodes, up to %.0f ms for a flush to disk\n",
            TRIAL_LINK_MIN_US / 1e3, TRIAL_LINK_MAX_US / 1e3, TRIAL_FLUSH_MAX_US / 1e3);
    if (trial->regions)
        printf ("assumed: a round trip of %.0f ms between regions, and the quorum `local`\n",
                2 * TRIAL_REMOTE_US / 1e3);
}

void simulate_report_print (const trial_t *trial)
{
    const scenario_t *plan = &trial->sim->plan;
    const settings_t *settings = &plan->own[0];
    AUTO_FREE char *sentence = s_sentence (trial);
    print_escaped (stdout, bytes_text (sentence), false);
    printf ("\n\ncluster ");
    print_escaped (stdout, bytes_text (settings->cluster), false);
    printf (": %u node%s, %u partitions, n = %u, r = %u, w = %u; %" PRIu64 " minute%s with %" PRIu64
            " requests, seed %" PRIu64 "\n\n",
            plan->nodes_count, plan->nodes_count == 1 ? "" : "s", settings->partitions, settings->n,
            settings->r, settings->w, trial->minutes, trial->minutes == 1 ? "" : "s",
            s_total (trial, false), plan->seed);
    for (size_t i = 0; i < trial->occurrences_count; i++) {
        const occurrence_t *occurrence = &trial->occurrences[i];
        printf ("%3" PRIu64 ":%04.1f  ", occurrence->at_ms / 60000,
                (double) (occurrence->at_ms % 60000) / 1e3);
        print_escaped (stdout, bytes_text (occurrence->text), false);
        putchar ('\n');
    }
    if (!trial->founded)
        return;
    putchar ('\n');
    s_print_clients (trial);
    s_print_notes (trial);
}

/* ---- JSON ---- */

static json_t *s_json_experience (const experience_t *experience, bool read, phase_t phase)
{
    json_t *answers = json_object ();
    for (int status = 0; status < STATUS_COUNT; status++)
        if (experience->outcomes[status])
            json_object_set_new (
                answers, status == STATUS_NO_NODE ? "none" : status_name ((status_t) status),
                json_integer ((json_int_t) experience->outcomes[status]));
    return json_pack ("{s:s,s:s,s:I,s:I,s:I,s:I,s:I,s:I,s:o}", "requests",
                      read ? "reads" : "writes", "when", s_phases[phase], "count",
                      (json_int_t) experience->count, "failed", (json_int_t) s_failed (experience),
                      "conflicts", (json_int_t) experience->conflicts, "p50",
                      (json_int_t) histogram_percentile (&experience->latency, 50), "p99",
                      (json_int_t) histogram_percentile (&experience->latency, 99), "max",
                      (json_int_t) histogram_max (&experience->latency), "answers", answers);
}

void simulate_report_print_json (const trial_t *trial)
{
    const sim_t *sim = trial->sim;
    AUTO_FREE char *sentence = s_sentence (trial), *text = print_text (bytes_text (sentence), true);
    json_t *events = json_array (), *clients = json_array ();
    for (size_t i = 0; i < trial->occurrences_count; i++) {
        AUTO_FREE char *event = print_text (bytes_text (trial->occurrences[i].text), true);
        json_array_append_new (events, json_pack ("{s:f,s:s}", "at",
                                                  (double) trial->occurrences[i].at_ms / 1e3,
                                                  "event", event));
    }
    for (int read = 1; read >= 0; read--)
        for (phase_t phase = PHASE_BEFORE; phase < PHASE_COUNT; phase++)
            json_array_append_new (
                clients, s_json_experience (s_experience (trial, read, phase), read, phase));
    print_json_line (
        json_pack ("{s:s,s:b,s:I,s:I,s:i,s:I,s:I,s:I,s:s?,s:o,s:o}", "verdict", text, "good",
                   simulate_report_is_good (trial), "seed", (json_int_t) sim->plan.seed, "minutes",
                   (json_int_t) trial->minutes, "nodes", (int) sim->plan.nodes_count, "requests",
                   (json_int_t) s_total (trial, false), "failed",
                   (json_int_t) s_total (trial, true), "lost", (json_int_t) trial->lost, "checker",
                   sim->failed ? sim->checker : NULL, "events", events, "clients", clients),
        stdout, 2);
}
