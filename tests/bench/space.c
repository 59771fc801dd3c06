/*  space.c - disk, written bytes and CPU time of the store by value size (`make bench OF=space`).
 *
 *      space KEYS CACHE_MIB LOG_MIB PAGE_BYTES KEY_BYTES VALUE_BYTES...
 *
 *  The store is used as a replica uses it. Keys are hashed, a value lies in a record with one
 *  sibling, and a get precedes each put. All keys are inserted, then as many random ones updated,
 *  then as many read. A checkpoint follows each LOG_MIB of log, and the last put of a phase.
 */
#include <limits.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <xxhash.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "store/record.h"
#include "store/store.h"

/* Header, context, dot, put_id and clock. */
constexpr uint64_t AROUND_BYTES = RECORD_HEADER_BYTES + 59;
#define BATCH_PUTS 8
constexpr uint64_t NOISE_BYTES = 65'536;
#define MIB_MAX 65536u

typedef enum { INSERT, UPDATE, GET, PHASES } phase_t;

typedef struct {
    uint64_t keys;
    uint64_t cache_bytes;
    uint64_t log_bytes;
    uint32_t page_bytes;
    size_t key_bytes;
    size_t value_bytes;
    store_t *store;
    uint8_t *noise; /* values are cut from it */
} space_t;

static void s_die (const char *why)
{
    fprintf (stderr, "space: %s\n", why);
    exit (1);
}

static void s_check (const space_t *self, int rc)
{
    if (rc == STORE_FAILED)
        s_die (store_error (self->store));
}

static uint64_t s_hash (uint64_t number, uint64_t seed)
{
    return XXH3_64bits_withSeed (&number, sizeof number, seed);
}

/*  The bytes that this process has handed to the kernel: log and pages. */
static double s_written (void)
{
    char text[256] = "";
    FILE *file = fopen ("/proc/self/io", "r");
    const char *at =
        file && fread (text, 1, sizeof text - 1, file) ? strstr (text, "wchar:") : NULL;
    if (!at)
        s_die ("/proc/self/io cannot be read");
    fclose (file);
    return strtod (at + strlen ("wchar:"), NULL);
}

static void s_phase (space_t *self, phase_t phase)
{
    uint64_t checkpointed = store_written (self->store);
    for (uint64_t i = 1; i <= self->keys; i++) {
        uint8_t data[RECORD_KEY_BYTES];
        uint64_t dice = s_hash (i, phase);
        uint64_t hash = s_hash (phase == INSERT ? i : 1 + dice % self->keys, PHASES);
        bytes_t name = bytes_view (self->noise, self->key_bytes), value;
        bytes_t key = record_key (data, (uint32_t) (hash >> 56), hash, name);
        s_check (self, store_get (self->store, STORE_DATA, key, &value));
        if (phase == GET)
            continue;
        value = bytes_view (self->noise + dice % NOISE_BYTES, AROUND_BYTES + self->value_bytes);
        s_check (self, store_put (self->store, STORE_DATA, key, value));
        bool done, last = i == self->keys;
        if (last || i % BATCH_PUTS == 0)
            s_check (self, store_commit (self->store));
        if (last || store_written (self->store) - checkpointed > 1u << 20) {
            s_check (self, store_checkpoint (self->store, last, &done));
            checkpointed = store_written (self->store);
        }
    }
}

static int s_remove (const char *path, const struct stat *status, int kind, struct FTW *walk)
{
    (void) status, (void) kind, (void) walk;
    return remove (path);
}

static void s_row (space_t *self)
{
    char folder[256], path[PATH_MAX],
        why[LIMIT_SENTENCE_BYTES] = "no folder can be made in $TMPDIR";
    const char *base = getenv ("TMPDIR");
    snprintf (folder, sizeof folder, "%s/space-XXXXXX", base ? base : "/tmp");
    store_options_t options = {.folder = mkdtemp (folder),
                               .durability = DURABILITY_PERIODIC,
                               .cache_bytes = self->cache_bytes,
                               .checkpoint_bytes = self->log_bytes,
                               .page_bytes = self->page_bytes};
    self->store = options.folder ? bdb_open (&options, why) : NULL;
    if (!self->store)
        s_die (why);
    store_hurry (self->store); /* checkpoints make no pauses */
    double written[PHASES], us[PHASES], bytes = (double) (self->keys * self->value_bytes);
    for (phase_t phase = INSERT; phase < PHASES; phase++) {
        double before = s_written ();
        clock_t began = clock ();
        s_phase (self, phase);
        us[phase] = (double) (clock () - began) * 1e6 / CLOCKS_PER_SEC / (double) self->keys;
        written[phase] = (s_written () - before) / bytes;
    }
    store_destroy (&self->store);
    struct stat status;
    snprintf (path, sizeof path, "%s/data.db", folder);
    if (stat (path, &status) != 0)
        s_die ("the store has left no data.db");
    nftw (folder, s_remove, 4, FTW_DEPTH | FTW_PHYS);
    printf ("| %zu | %.2f | %.1f | %.1f | %.1f | %.1f | %.1f |\n", self->value_bytes,
            (double) status.st_size / bytes, written[INSERT], written[UPDATE], us[INSERT],
            us[UPDATE], us[GET]);
    fflush (stdout);
}

static uint32_t s_number (const char *text, uint32_t max)
{
    char *end;
    unsigned long number = strtoul (text, &end, 10);
    if (*end == '\0' && number > 0 && number <= max)
        return (uint32_t) number;
    fprintf (stderr, "space: `%s` is no number from 1 to %u\n", text, max);
    exit (1);
}

int main (int argc, char **argv)
{
    if (argc < 7)
        s_die ("usage: space KEYS CACHE_MIB LOG_MIB PAGE_BYTES KEY_BYTES VALUE_BYTES...");
    space_t self = {.keys = s_number (argv[1], UINT32_MAX),
                    .cache_bytes = (uint64_t) s_number (argv[2], MIB_MAX) << 20,
                    .log_bytes = (uint64_t) s_number (argv[3], MIB_MAX) << 20,
                    .page_bytes = s_number (argv[4], 65536),
                    .key_bytes = s_number (argv[5], LIMIT_KEY_BYTES)};
    size_t size = 2 * NOISE_BYTES + AROUND_BYTES;
    self.noise = memory_new (size, 1);
    for (size_t i = 0; i < size; i++)
        self.noise[i] = s_hash (i, 0) & 0x7f; /* a record begins with ASCII too */
    puts ("| value, bytes | disk | written: insert | update | us: insert | update | get |\n"
          "| ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
    for (int i = 6; i < argc; i++) {
        self.value_bytes = s_number (argv[i], NOISE_BYTES);
        s_row (&self);
    }
    free (self.noise);
    return 0;
}
