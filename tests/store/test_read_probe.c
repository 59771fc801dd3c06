/*  test_read_probe.c - reads that do not wait for the disk, on a model of the kernel's page
 *  cache. */
#include "bdb_rig.h"

#include <db.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdatomic.h>
#include <sys/syscall.h>

#include "kernel.h"
#include "core/hash.h"
#include "core/rng.h"
#include "messages/minmax.h"
#include "store/bdb/pages/page.h"
#include "store/bdb/io/readers.h"
#include "store/record.h"

#define KEYS 6000u
#define PAGE 4096u
#define PAGES_MAX 65536u
#define VALUE_MAX 40000u

static char s_folder[FOLDER_PATH_BYTES];
static store_t *s_store;
static uint32_t s_sizes[KEYS]; /* 0: absent */
static uint8_t s_versions[KEYS];
static rng_t s_rng;
static atomic_bool s_cached[PAGES_MAX]; /* by page; only data.db has many */
static unsigned s_waits;                /* reads of the store's own thread that needed the disk */
static int s_refusal;                   /* of RWF_NOWAIT, for a page that is not cached */
static bool s_arrives;     /* each page that a reader has announced is there when it looks */
static atomic_uint s_uses; /* pages that readers have read */

static atomic_bool s_started[PAGES_MAX]; /* by RWF_NOWAIT or by advice */
static atomic_uint s_depth, s_depth_max; /* of such pages that no thread has waited for yet */
static atomic_uint s_unannounced; /* pages whose read began only when a thread waited for it */

static unsigned s_starts; /* of reads, by the store's own thread */

static bool s_cachestat (off_t offset)
{
    return s_cached[offset / PAGE % PAGES_MAX];
}

static int s_mincore (unsigned char *present)
{
    *present = s_arrives;
    return 0;
}

static ssize_t s_pread (int file, void *data, size_t size, off_t offset)
{
    s_uses += size == PAGE && gettid () != getpid ();
    s_unannounced += size == PAGE && !s_cached[offset / PAGE % PAGES_MAX] &&
                     !s_started[offset / PAGE % PAGES_MAX];
    s_depth -= atomic_exchange (&s_started[offset / PAGE % PAGES_MAX], false);
    if (size == PAGE && !atomic_exchange (&s_cached[offset / PAGE % PAGES_MAX], true) &&
        gettid () == getpid ())
        s_waits++;
    return syscall (SYS_pread64, file, data, size, offset);
}

static ssize_t s_pwrite (int file, const void *data, size_t size, off_t offset)
{
    if (size == PAGE)
        s_cached[offset / PAGE % PAGES_MAX] = true;
    return syscall (SYS_pwrite64, file, data, size, offset);
}

static void s_start_read (off_t offset)
{
    s_depth += !atomic_exchange (&s_started[offset / PAGE % PAGES_MAX], true);
    if (s_depth > s_depth_max)
        s_depth_max = s_depth;
}

static ssize_t s_pread_nowait (int file, void *data, size_t size, off_t offset)
{
    if (s_refusal == EAGAIN && s_cached[offset / PAGE % PAGES_MAX])
        return syscall (SYS_pread64, file, data, size, offset);
    if (s_refusal == EAGAIN)
        s_start_read (offset);
    s_starts += gettid () == getpid ();
    errno = s_refusal;
    return -1;
}

static bytes_t s_key (uint8_t *data, uint32_t number)
{
    bytes_write_number (data, hash_bytes (bytes_view (&number, sizeof number)) >> 1, 8);
    bytes_write_number (data + 8, number, 4);
    return bytes_view (data, 12);
}

static bytes_t s_value (uint32_t number)
{
    static uint8_t data[VALUE_MAX];
    memset (data, (int) (number + s_versions[number]) % 128, s_sizes[number]);
    if (s_sizes[number] == VALUE_MAX) /* It stays whole, without the flags for extents. */
        data[3] = 0;
    return bytes_view (data, s_sizes[number]);
}

static void s_put (uint32_t number, uint32_t size)
{
    uint8_t key[12];
    s_sizes[number] = size;
    s_versions[number]++;
    cr_assert_eq (size > 0 ? store_put (s_store, STORE_DATA, s_key (key, number), s_value (number))
                           : store_delete (s_store, STORE_DATA, s_key (key, number)),
                  STORE_OK, "%s", store_error (s_store));
}

static void s_evict (void)
{
    for (size_t i = 0; i < PAGES_MAX; i++)
        s_cached[i] = false;
}

/*  Opens the store anew, with nothing in memory. */
static void s_chill (void)
{
    cr_assert_eq (store_commit (s_store), STORE_OK);
    store_destroy (&s_store);
    s_store = bdb_rig_open (s_folder);
    s_evict ();
    s_waits = 0;
}

/*  Values of `size` bytes; 0: whole ones, cells and overflow pages. */
static void s_open (int refusal, uint32_t keys, uint32_t size)
{
    static const uint32_t sizes[] = {60, 200, 700, 1100, 1100, 1800, 5000};
    folder_make (s_folder);
    kernel = (kernel_t){.pread = s_pread, .pwrite = s_pwrite, .pread_nowait = s_pread_nowait};
    kernel.mincore = s_mincore;
    kernel.cachestat = s_cachestat;
    rng_seed (&s_rng, 1);
    s_refusal = refusal;
    s_store = bdb_rig_open (s_folder);
    for (uint32_t i = 0; i < keys; i++)
        s_put (i, size > 0 ? size : sizes[rng_below (&s_rng, 7)]);
    s_chill ();
}

static void s_close (void)
{
    store_destroy (&s_store);
    folder_remove (s_folder);
}

TestSuite (read_probe, .fini = s_close);

/*  Has the noted pages read, and waits for that as the shell does. */
static void s_await (void)
{
    uint64_t read_id, wanted = rng_next (&s_rng);
    struct pollfd signal = {.fd = store_read_signal (s_store), .events = POLLIN};
    cr_assert_gt (store_noted (s_store), 0);
    store_read_ahead (s_store, wanted);
    cr_assert_eq (poll (&signal, 1, -1), 1);
    cr_assert (store_next_read (s_store, &read_id));
    cr_assert_eq (read_id, wanted);
    cr_assert_not (store_next_read (s_store, &read_id));
    cr_assert_eq (poll (&signal, 1, 0), 0, "the shell would not sleep");
}

/*  Probes until the key is warm, and compares it with the model. Returns the number of waits. */
static unsigned s_check (uint32_t number, size_t put_bytes)
{
    uint8_t data[12];
    bytes_t key = s_key (data, number), value;
    unsigned rounds = 0;
    int rc;
    for (; (rc = store_probe_put (s_store, STORE_DATA, key, put_bytes)) == STORE_COLD; rounds++) {
        cr_assert_lt (rounds, 32);
        s_await ();
    }
    cr_assert_eq (rc, STORE_OK, "%s", store_error (s_store));
    rc = store_get (s_store, STORE_DATA, key, &value);
    cr_assert_eq (rc, s_sizes[number] > 0 ? STORE_OK : STORE_ABSENT);
    cr_assert (bytes_equal (value, s_value (number)), "key %u", number);
    return rounds;
}

static void s_gets_never_wait (int refusal)
{
    unsigned rounds = 0;
    s_open (refusal, KEYS, 0);
    for (uint32_t i = 0; i < 1000; i++)
        rounds += s_check ((uint32_t) rng_below (&s_rng, KEYS), 0);
    cr_assert_gt (rounds, 500);
    cr_assert_eq (s_waits, 0);
}

/*  A client's get. Returns the number of waits. */
static unsigned s_check_hot (uint32_t number)
{
    uint8_t data[12];
    bytes_t key = s_key (data, number), value;
    unsigned rounds = 0;
    for (; store_probe_hot (s_store, key) == STORE_COLD; rounds++)
        s_await ();
    int rc = store_get (s_store, STORE_DATA, key, &value);
    if (rc != (s_sizes[number] > 0 ? STORE_OK : STORE_ABSENT) ||
        !bytes_equal (value, s_value (number)) || store_noted (s_store) > 0)
        cr_assert_fail ("key %u", number);
    return rounds;
}

Test (read_probe, hot_records_outlast_a_transfer_and_give_way_to_newer_ones)
{
    uint8_t key[12];
    bytes_t value;
    s_open (EOPNOTSUPP, KEYS, 1100);
    for (uint32_t first = 0; first < 3; first++) { /* two such sets do not fit */
        for (uint32_t i = 0; i < 12000; i++)
            s_check_hot (first + i % 40 * 100);
        for (uint32_t i = 0; i < KEYS; i++)
            (void) store_get (s_store, STORE_DATA, s_key (key, i), &value);
        uint64_t before = store_cache (s_store).misses;
        for (uint32_t i = 0; i < 40; i++)
            cr_assert_eq (s_check_hot (first + i * 100), 0);
        cr_assert_lt (store_cache (s_store).misses - before, 20);
    }
}

Test (read_probe, a_hot_record_is_never_outdated)
{
    static const uint32_t sizes[] = {0, 1, 60, 200, 1100, 8180, 8181};
    uint8_t key[12];
    s_open (EAGAIN, 600, 0);
    for (uint32_t i = 0; i < 20000; i++) {
        uint32_t number = (uint32_t) rng_below (&s_rng, i % 2 ? 20 : 600);
        s_check_hot (number);
        if (rng_below (&s_rng, 10) > 0)
            continue;
        (void) store_probe_hot (s_store, s_key (key, number)); /* and no get follows */
        if (rng_below (&s_rng, 2) > 0)
            s_check (number + 1, 0);
        s_put (number, sizes[rng_below (&s_rng, 7)]);
        s_check (number, 0);
    }
    cr_assert_gt (s_store->hot_hits, 1000);
}

Test (read_probe, a_record_in_extents_is_read_without_a_wait_and_can_be_hot)
{
    s_open (EAGAIN, 1000, 5000);
    for (uint32_t i = 0; i < 2000; i++) { /* Three values in four have the flags for extents. */
        s_versions[i / 2]--;
        s_put (i / 2, 5010 + i % 2 * 10);
    }
    s_chill ();
    unsigned rounds = 0;
    for (uint32_t i = 0; i < 2000; i++)
        rounds += s_check_hot (i < 1000 ? i : RECORD_TYPED);
    cr_assert_gt (rounds, 900);
    cr_assert_gt (s_store->hot_hits, 0);
    cr_assert_eq (s_waits, 0);
}

Test (read_probe, a_get_after_a_probe_does_not_wait)
{
    s_gets_never_wait (EAGAIN);
}

Test (read_probe, a_file_system_need_not_have_nowait)
{
    s_gets_never_wait (EOPNOTSUPP);
}

static atomic_int s_now_s;

static int s_clock_gettime (clockid_t clock, struct timespec *now)
{
    (void) clock;
    *now = (struct timespec){.tv_sec = s_now_s};
    return 0;
}

/*  Gets 1,000 random keys. Before each get, the kernel loses all pages with a chance of
 *  `cold` in 4, and else has all. Returns the waits of the gets that have found all. */
static unsigned s_get_some_cold (unsigned cold)
{
    unsigned needless = 0;
    s_starts = 0;
    for (uint32_t i = 0; i < 1000; i++) {
        bool cached = rng_below (&s_rng, 4) >= cold;
        for (size_t page = 0; page < 4096; page++)
            s_cached[page] = cached;
        s_now_s++; /* The readers forget their recent pages. */
        unsigned rounds = s_check ((uint32_t) rng_below (&s_rng, KEYS), 0);
        needless += cached ? rounds : 0;
    }
    return needless;
}

Test (read_probe, readers_start_the_reads_and_get_no_page_that_is_in_memory)
{
    s_open (EAGAIN, KEYS, 1100);
    kernel.clock_gettime = s_clock_gettime;
    for (unsigned cold = 4; cold >= 2; cold--) {
        cr_assert_eq (s_get_some_cold (cold), 0);
        cr_assert_lt (s_starts, 50);
    }
    kernel.clock_gettime = NULL;
}

Test (read_probe, they_do_also_for_pages_that_the_kernel_has_dropped_just_after_their_read)
{
    s_open (EAGAIN, KEYS, 1100);
    kernel.clock_gettime = s_clock_gettime;
    for (int pass = 0; pass < 2; pass++) {
        s_evict ();
        s_starts = 0;
        for (uint32_t i = 0; i < 1000; i++)
            s_check (i, 0);
    }
    cr_assert_lt (s_starts, 50);
    kernel.clock_gettime = NULL;
}

Test (read_probe, without_cachestat_they_do_while_nearly_all_pages_are_missing)
{
    s_open (EAGAIN, KEYS, 1100);
    kernel.clock_gettime = s_clock_gettime;
    kernel.cachestat = NULL;
    s_get_some_cold (4);
    cr_assert_lt (s_starts, 150);
    cr_assert_lt (s_get_some_cold (0), 100);
    cr_assert_eq (s_get_some_cold (1), 0);
    kernel.clock_gettime = NULL;
}

Test (read_probe, a_reader_follows_the_pages_of_a_large_value)
{
    s_open (EOPNOTSUPP, 50, VALUE_MAX);
    s_check (0, 0);
    cr_assert_eq (s_check (1, 0), 1);
    cr_assert_eq (s_waits, 0);
}

static void s_large_values_overlap (int refusal)
{
    uint8_t key[12];
    s_open (refusal, 50, VALUE_MAX);
    s_check (0, 0);
    kernel.fadvise = s_start_read;
    s_unannounced = 0;
    for (uint32_t i = 1; i <= 8; i++)
        cr_assert_eq (store_probe (s_store, STORE_DATA, s_key (key, i)), STORE_COLD);
    s_await ();
    cr_assert_eq (s_depth_max, 8);
    cr_assert_eq (s_unannounced, 0);
    for (uint32_t i = 1; i <= 8; i++)
        cr_assert_eq (s_check (i, 0), 0);
    cr_assert_eq (s_waits, 0);
}

Test (read_probe, the_reads_of_large_values_in_one_job_overlap)
{
    s_large_values_overlap (EAGAIN);
}

Test (read_probe, they_overlap_without_nowait_too)
{
    s_large_values_overlap (EOPNOTSUPP);
}

/*  A page that cannot be read never stays in memory, and only a wait shows its error. */
Test (read_probe, a_page_that_is_gone_again_goes_to_a_reader_once_more)
{
    uint8_t key[12];
    s_open (EAGAIN, 100, 300);
    kernel.clock_gettime = s_clock_gettime;
    s_check (0, 0);
    for (unsigned i = 0; i < 4; i++) {
        s_now_s += i == 2; /* a later request has its own two tries */
        cr_assert_eq (store_probe (s_store, STORE_DATA, s_key (key, 1)), STORE_COLD);
        cr_assert_eq (s_waits, 0);
        s_await ();
        s_evict ();
    }
    cr_assert_eq (store_probe (s_store, STORE_DATA, s_key (key, 1)), STORE_OK);
    cr_assert_eq (s_waits, 1);
    kernel.clock_gettime = NULL;
}

/*  Each row is a file of overflow pages: the previous and the next page of each. */
Test (read_probe, outdated_links_do_not_lead_a_reader_in_a_circle)
{
    static const uint32_t files[][3][2] = {{{3, 2}, {1, 3}, {2, 1}}, {{0, 2}, {1, 3}, {2, 2}}};
    s_open (EOPNOTSUPP, 0, 0);
    for (size_t i = 0; i < 2; i++) {
        static uint8_t data[4][PAGE];
        char path[FOLDER_PATH_BYTES + 16];
        for (size_t k = 0; k < 3; k++)
            memcpy (data[k + 1],
                    &(page_header_t){
                        .type = PAGE_OVERFLOW, .previous = files[i][k][0], .next = files[i][k][1]},
                    sizeof (page_header_t));
        folder_write (s_folder, "circle", data, sizeof data);
        snprintf (path, sizeof path, "%s/circle", s_folder);
        int file = open (path, O_RDONLY);
        readers_t *readers = readers_new ();
        readers_probe (readers, (read_ahead_t){.value = true});
        cr_assert_eq (readers_pread (file, data, PAGE, PAGE), -1);
        cr_assert (readers_probed (readers));
        readers_start (readers, 1);
        cr_assert_eq (
            poll (&(struct pollfd){.fd = readers_signal (readers), .events = POLLIN}, 1, -1), 1);
        readers_destroy (&readers);
        close (file);
    }
}

/*  Inserts split leaves, fill holes and take free pages. */
Test (read_probe, few_inserts_wait)
{
    s_open (EAGAIN, KEYS, 1100);
    for (uint32_t i = 0; i < KEYS; i += 2)
        s_put (i, 0);
    for (uint32_t i = 1; i < KEYS / 4; i += 2)
        s_put (i, 0);
    s_chill ();
    for (uint32_t i = 0; i < KEYS; i += 2) {
        s_check (i, 1100);
        s_put (i, 1100);
    }
    cr_assert_lt (s_waits, KEYS / 2 / 100);
}

/*  The bases of long keys fill many leaves. */
Test (read_probe, few_inserts_of_records_with_a_base_wait)
{
    static uint8_t value[20000], key[400];
    record_head (&(stored_t){.flags = RECORD_TYPED}, value);
    s_open (EAGAIN, 0, 0);
    for (uint32_t i = 0; i < 360; i++) {
        if (i == 300)
            s_chill ();
        s_key (key, i);
        bytes_t name = bytes_view (key, sizeof key);
        while (store_probe_put (s_store, STORE_DATA, name, sizeof value) == STORE_COLD)
            s_await ();
        cr_assert_eq (store_put (s_store, STORE_DATA, name, bytes_view (value, sizeof value)),
                      STORE_OK);
    }
    cr_assert_lt (s_waits, 15);
}

typedef struct {
    uint8_t next[13];
    size_t size;
    unsigned count;
} scanned_t;

static bool s_visit (void *argument, bytes_t key, bytes_t value)
{
    scanned_t *scanned = argument;
    bytes_t wanted = s_value ((uint32_t) bytes_read_number (key.data + 8, 4));
    cr_assert_geq (bytes_compare (key, bytes_view (scanned->next, scanned->size)), 0);
    cr_assert (bytes_begin (wanted, value) && value.size == MIN_OF (wanted.size, 32));
    memcpy (scanned->next, key.data, key.size);
    scanned->size = sizeof scanned->next;
    scanned->count++;
    return true;
}

/*  Scans all headers, and compares them with the model. Returns the number of waits. */
static unsigned s_scan (void)
{
    scanned_t scanned = {.size = 1};
    unsigned rounds = 0, present = 0;
    for (int rc = STORE_COLD; rc != STORE_OK; rounds += rc == STORE_COLD) {
        scanned_t from = scanned;
        rc = store_try_scan (s_store, STORE_DATA, bytes_view (from.next, from.size),
                             bytes_view (NULL, 0), 32, s_visit, &scanned);
        cr_assert_neq (rc, STORE_FAILED, "%s", store_error (s_store));
        if (rc == STORE_COLD)
            s_await ();
    }
    for (uint32_t i = 0; i < KEYS; i++)
        present += s_sizes[i] > 0;
    cr_assert_eq (scanned.count, present);
    return rounds;
}

Test (read_probe, a_scan_has_many_leaves_read_at_once)
{
    s_open (EAGAIN, KEYS, 300);
    cr_assert_lt (s_scan (), KEYS * 300 / PAGE / 10);
    cr_assert_eq (s_waits, 0);
}

Test (read_probe, and_the_first_pages_of_large_values)
{
    s_open (EOPNOTSUPP, KEYS / 4, 3000);
    cr_assert_lt (s_scan (), KEYS / 4 / 10);
    cr_assert_eq (s_waits, 0);
}

/*  The kernel would keep pages that are read twice, and evict those of clients. */
Test (read_probe, a_reader_does_not_read_the_cells_of_a_transfer_that_have_arrived)
{
    uint8_t key[12];
    s_open (EAGAIN, 600, 1100);
    s_scan ();
    s_check (599, 0);
    for (uint32_t i = 0; i < 500; i += 20)
        (void) store_probe (s_store, STORE_DATA, s_key (key, i));
    cr_assert_geq (store_noted (s_store), 10);
    s_arrives = true;
    s_uses = 0;
    s_await ();
    cr_assert_eq (s_uses, 0);
}

/*  Failed reads in the middle of transactions, beside splits, frees and checkpoints. */
Test (read_probe, a_miss_changes_nothing)
{
    bool done;
    s_open (EAGAIN, KEYS, 0);
    for (uint32_t i = 0; i < 6000; i++) {
        uint8_t key[12];
        uint32_t number = (uint32_t) rng_below (&s_rng, KEYS);
        uint32_t size = rng_below (&s_rng, 5) ? 40 + (uint32_t) rng_below (&s_rng, 2500) : 0;
        for (int k = 0; k < 8; k++)
            s_cached[rng_below (&s_rng, 4096)] = false;
        uint32_t other = (uint32_t) rng_below (&s_rng, KEYS);
        (void) store_probe (s_store, STORE_DATA, s_key (key, other)); /* and is given up */
        store_forget_noted (s_store);
        if (rng_below (&s_rng, 4) > 0)
            s_check (number, size);
        if (rng_below (&s_rng, 2) > 0)
            s_put (number, size);
        if (rng_below (&s_rng, 8) == 0)
            s_check (number, 0);
        if (rng_below (&s_rng, 16) == 0)
            cr_assert_eq (store_commit (s_store), STORE_OK);
        if (i % 2000 == 1000) {
            s_scan ();
            cr_assert_eq (store_checkpoint (s_store, true, &done), STORE_OK);
        }
    }
    s_chill ();
    for (uint32_t i = 0; i < KEYS; i++)
        s_check (i, 0);
    store_destroy (&s_store);
    DB *db;
    char path[FOLDER_PATH_BYTES + 16];
    snprintf (path, sizeof path, "%s/data.db", s_folder);
    cr_assert_eq (db_create (&db, NULL, 0), 0);
    db_env_set_func_pread (NULL); /* the scratch files of `verify` have no checksums */
    cr_assert_eq (db->verify (db, path, NULL, NULL, 0), 0);
}

Test (read_probe, a_probe_finds_a_damaged_page)
{
    s_open (EAGAIN, KEYS, 300);
    size_t size;
    uint8_t *file = folder_read (s_folder, "data.db", &size), key[12];
    store_destroy (&s_store);
    file[size / 2 + PAGE / 4] ^= 1;
    folder_write (s_folder, "data.db", file, size);
    free (file);
    s_store = bdb_rig_open (s_folder);
    for (uint32_t i = 0; i < KEYS && !store_damaged (s_store); i++)
        while (store_probe (s_store, STORE_DATA, s_key (key, i)) == STORE_COLD)
            s_await ();
    cr_assert (store_damaged (s_store));
    cr_assert_null (strstr (store_error (s_store), "in progress"), "%s", store_error (s_store));
}
