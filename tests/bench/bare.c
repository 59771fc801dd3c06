/*  bare.c - see bare.h. */
#include "bare.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "messages/limits.h"
#include "messages/memory.h"

constexpr uint64_t CACHE_BYTES = 64 * 1024 * 1024; /* holds all keys of a load */
constexpr uint64_t PAGE_BYTES = 4096;

static void s_check (const store_t *store, int rc)
{
    if (rc != STORE_FAILED)
        return;
    fprintf (stderr, "bench: %s\n", store_error (store));
    exit (1);
}

store_t *bare_open (void)
{
    char folder[256], why[LIMIT_SENTENCE_BYTES];
    const char *base = getenv ("TMPDIR");
    snprintf (folder, sizeof folder, "%s/store-XXXXXX", base ? base : "/tmp");
    store_options_t options = {.folder = mkdtemp (folder),
                               .durability = DURABILITY_PERIODIC,
                               .cache_bytes = CACHE_BYTES,
                               .page_bytes = PAGE_BYTES};
    store_t *store = options.folder == NULL ? NULL : bdb_open (&options, why);
    if (store == NULL) {
        fprintf (stderr, "bench: no store in %s: %s\n", folder, options.folder ? why : "no folder");
        exit (1);
    }
    return store;
}

static uint64_t s_cpu_ns (void)
{
    struct timespec time;
    clock_gettime (CLOCK_THREAD_CPUTIME_ID, &time);
    return (uint64_t) time.tv_sec * 1000000000u + (uint64_t) time.tv_nsec;
}

static void s_operation (store_t *store, stock_t *stock, bool put, uint8_t *value)
{
    uint64_t turn = put ? stock->put++ : stock->got++;
    char key[STOCK_KEY_BYTES];
    bytes_t found;
    stock_key (stock, (uint32_t) (turn % stock->count * 2654435761u % stock->count), key);
    memcpy (value, &turn, sizeof turn);
    if (put) {
        s_check (store,
                 store_put (store, STORE_DATA, bytes_text (key), bytes_view (value, stock->bytes)));
        s_check (store, store_commit (store));
    } else
        s_check (store, store_get (store, STORE_DATA, bytes_text (key), &found));
}

void bare_drive (store_t *store, const drive_t *load, outcome_t *outcome)
{
    bool done;
    uint8_t *value = memory_new (load->stock->bytes + sizeof (uint64_t), 1);
    s_check (store, store_checkpoint (store, false, &done));
    memset (outcome, 0, sizeof *outcome);
    uint64_t cpu_ns = s_cpu_ns (), began_ns = drive_now_ns (), now_ns = began_ns;
    uint64_t end_ns = began_ns + (uint64_t) (load->seconds * 1e9);
    while (now_ns < end_ns && (load->operations == 0 || outcome->operations < load->operations)) {
        bool put = load->ask == ASK_PUT || (load->ask == ASK_MIX && outcome->operations % 2 == 1);
        s_operation (store, load->stock, put, value);
        uint64_t ended_ns = drive_now_ns ();
        histogram_add (&outcome->latency, ended_ns - now_ns);
        outcome->operations++;
        now_ns = ended_ns;
    }
    outcome->seconds = (double) (now_ns - began_ns) / 1e9;
    outcome->usage.count = 1;
    outcome->usage.threads[0] = (usage_thread_t){.name = "store", .cpu_ns = s_cpu_ns () - cpu_ns};
    outcome->calls = -1;
    free (value);
}
