/*  preflight.c - see preflight.h. */
#include "preflight.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/gossip/join/identity.h"
#include "actors/replica/metadata_store.h"
#include "messages/memory.h"
#include "store/bdb/cache.h"
#include "store/bdb/log/control_file.h"
#include "store/folder.h"
#include "store/host_limits.h"
#include "store/bdb/io/overlay.h"
#include "store/store.h"
#include "certificate_files.h"
#include "actors/runtime/system/host.h"
#include "secure_folder.h"
#include "actors/runtime/net/socket.h"

#define DESCRIPTORS_MIN 160u  /* of a node without peers and clients */
#define DESCRIPTORS_CURVE 16u /* and so many more with CURVE */

/*  A look after a crash replays the log. With a smaller cache, it writes each page many times. */
constexpr uint64_t LOOK_CACHE_BYTES = 32 << 20;

int preflight_descriptors (const config_t *config, char *why)
{
    struct rlimit limit;
    rlim_t min = DESCRIPTORS_MIN + (config->curve || config->secured ? DESCRIPTORS_CURVE : 0);
    if (getrlimit (RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= min)
        return 0;
    snprintf (
        why, LIMIT_SENTENCE_BYTES,
        "this process is limited to %llu file descriptors, but a node needs %llu, plus one for "
        "each client and each peer; raise `ulimit -n`, or LimitNOFILE of its service",
        (unsigned long long) limit.rlim_cur, (unsigned long long) min);
    return -1;
}

bool preflight_cache (const config_t *config, char *sentence)
{
    const store_options_t options = {.folder = config->data,
                                     .cache_bytes = config->cache_bytes,
                                     .sharers = config->settings.sharers,
                                     .page_bytes = config->page_bytes};
    unsigned long long cache_mb = cache_plan_bytes (&options) >> 20;
    unsigned long long limit_mb =
        settings_share (&config->settings, host_limits_memory (NULL).limit_bytes) >> 20;
    bool fits = config->engine == ENGINE_MEMORY || cache_mb <= limit_mb;
    if (config->engine == ENGINE_MEMORY)
        sentence[0] = '\0';
    else if (fits)
        snprintf (sentence, LIMIT_SENTENCE_BYTES,
                  "the cache grows to at most %llu MB%s; this node may use %llu MB of memory",
                  cache_mb, config->cache_bytes == STORE_CACHE_AUTO ? " (store/cache = auto)" : "",
                  limit_mb);
    else
        snprintf (
            sentence, LIMIT_SENTENCE_BYTES,
            "store/cache is %llu MB, but this node may use only %llu MB of memory, and can be "
            "killed when the cache fills; write a smaller size, or auto",
            cache_mb, limit_mb);
    return fits;
}

/*  The folder, or the nearest one above it that is there. */
static void s_nearest (const char *folder, char path[LIMIT_PATH_BYTES + 1])
{
    struct stat status;
    snprintf (path, LIMIT_PATH_BYTES + 1, "%s", folder);
    while (stat (path, &status) != 0 && errno == ENOENT && strcmp (path, ".") != 0 &&
           strcmp (path, "/") != 0) {
        const char *parent = dirname (path);
        memmove (path, parent, strlen (parent) + 1);
    }
}

/*  Checks that a new store has room. Permissions are not checked, because another user may run the
 *  node. 0, or -1 with a sentence in `why`. */
static int s_check_folder (const config_t *config, char *why)
{
    char path[LIMIT_PATH_BYTES + 1];
    s_nearest (config->data, path);
    uint64_t free_bytes = folder_free_bytes (path);
    unsigned long long reserve = (uint64_t) config->settings.shards * LIMIT_DISK_RESERVE_BYTES;
    bool fresh = strcmp (path, config->data) != 0 || folder_empty (path);
    if (!fresh || config->engine == ENGINE_MEMORY || free_bytes >= reserve)
        return 0;
    snprintf (
        why, LIMIT_SENTENCE_BYTES,
        "node/data: the disk of %.512s has %llu MB free, and a node refuses writes below %llu "
        "MB; choose a directory on a larger disk",
        config->data, (unsigned long long) (free_bytes >> 20), reserve >> 20);
    return -1;
}

bool preflight_judge (const char *folder, load_rows_reply_t *rows, preflight_judge_fn *judge)
{
    overlay_t overlay;
    char error[LIMIT_SENTENCE_BYTES];
    bool result = false;
    *rows = (load_rows_reply_t){0};
    if (!control_file_exists (folder) || folder_locked (folder))
        return false;
    if (overlay_open (&overlay, folder, error) == 0) {
        store_options_t options = {
            .folder = overlay.shadow, .cache_bytes = LOOK_CACHE_BYTES, .overlay = true};
        store_t *store = bdb_open (&options, error);
        result = store && metadata_store_load (store, rows) == STORE_OK &&
                 metadata_store_find_orphans (store, rows) == STORE_OK &&
                 (!judge || judge (store, rows));
        if (store)
            store_destroy (&store);
    }
    overlay_close (&overlay);
    return result;
}

int preflight_rows (const char *folder, load_rows_reply_t *rows)
{
    return preflight_judge (folder, rows, NULL) || !control_file_exists (folder) ? 0 : -1;
}

/*  Checks that the folder allows these credentials. An unusable secret is reported elsewhere, and
 *  --secure may still bring one. The folder may belong to another user. */
static int s_check_security (const config_t *config, user_row_list_t *stored, char *why)
{
    secrets_t secrets;
    char path[PATH_MAX];
    if (config_find_secrets (config, &secrets, why) != 0 ||
        (config->secured && secrets.current.kind == SECRET_NONE) ||
        folder_path (config->data, FOLDER_SECURED, path) != 0 ||
        (access (path, R_OK) != 0 && errno == EACCES))
        return 0;
    return secure_folder_check (config, &secrets, stored, why);
}

/*  Checks that the configuration matches the node in the folder. An unreadable store passes,
 *  because the start may repair it. */
static int s_check_identity (const config_t *config, char *why)
{
    load_rows_reply_t rows = {0};
    bool known = config->engine != ENGINE_MEMORY && preflight_rows (config->data, &rows) == 0 &&
                 rows.identity.cluster != 0 && !config->gives_way;
    bool agrees = (!known || identity_agrees (&rows.identity, &config->settings, why)) &&
                  s_check_security (config, &rows.users, why) == 0;
    codec_clear (&load_rows_reply_schema, &rows);
    return agrees ? 0 : -1;
}

/*  The sockets that the node is to bind. */
typedef struct {
    listen_t listen;
    int error; /* 0: it can be bound */
    char why[LIMIT_SENTENCE_BYTES];
} port_t;

#define PORTS_COUNT 5

static void s_try_ports (const config_t *config, port_t ports[PORTS_COUNT])
{
    const listen_t all[PORTS_COUNT] = {
        {.setting = "listen/client", .endpoint = config->client},
        {.setting = "listen/peer", .endpoint = config->peer},
        {.setting = "listen/gossip", .endpoint = config->gossip},
        {.setting = "listen/monitor", .endpoint = config->settings.monitor},
        {.setting = "listen/local", .endpoint = config->local}};
    for (size_t i = 0; i < PORTS_COUNT; i++) {
        ports[i] = (port_t){.listen = all[i]};
        if (!*all[i].endpoint)
            continue;
        void *socket = socket_new (ZMQ_PULL);
        ports[i].listen.addresses = all[i].endpoint == config->local ? NULL : &config->addresses;
        if (socket_bind (socket, ports[i].listen, ports[i].why) != 0)
            ports[i].error = zmq_errno ();
        socket_close (&socket);
    }
}

int preflight_client_port (const config_t *config, char *why)
{
    void *context = zmq_ctx_new (); /* Only the end of a context waits until its ports are free. */
    void *socket = context ? zmq_socket (context, ZMQ_PULL) : NULL;
    const listen_t listen = {.setting = "listen/client",
                             .endpoint = config->client,
                             .addresses = &config->addresses,
                             .late = config->has_served};
    int result = socket ? socket_bind (socket, listen, why) : 0;
    if (socket)
        zmq_close (socket);
    while (context && zmq_ctx_term (context) != 0 && errno == EINTR)
        ;
    return result;
}

static size_t s_count (const port_t ports[PORTS_COUNT], int error)
{
    size_t count = 0;
    for (size_t i = 0; i < PORTS_COUNT; i++)
        count += *ports[i].listen.endpoint && ports[i].error == error;
    return count;
}

/*  Whether the node runs already: no port of its own is left, and its folder is taken too. */
static bool s_runs (const config_t *config, const port_t ports[PORTS_COUNT])
{
    return s_count (ports, 0) == 0 &&
           (config->engine == ENGINE_MEMORY || folder_locked (config->data));
}

static bool s_check_certificates (const config_t *config, const char *file, buffer_t *faults)
{
    size_t before = faults->size;
    char why[LIMIT_SENTENCE_BYTES] = "";
    certificate_t own;
    secrets_t secrets;
    if (config_find_secrets (config, &secrets, why) != 0) {
        buffer_print (faults, "%s: %s\n", file, why);
        return false;
    }
    if (!certificate_files_are_used (config, &secrets))
        return true;
    if (certificate_files_own (config, &own, why) != 0)
        buffer_print (faults, "%s: %s\n", file, why);
    message_t *allowed_keys = certificate_files_allowed_keys (config, NULL, why);
    if (!allowed_keys)
        buffer_print (faults, "%s: %s\n", file, why);
    message_destroy (&allowed_keys);
    return faults->size == before;
}

bool preflight_is_denied (const config_t *config)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (preflight_descriptors (config, why) != 0 || access (config->data, R_OK | W_OK | X_OK) != 0)
        return true;
    buffer_t faults;
    buffer_init (&faults, SIZE_MAX);
    port_t *ports = memory_new (PORTS_COUNT, sizeof *ports);
    s_try_ports (config, ports);
    bool denied = s_count (ports, EACCES) > 0 || !s_check_certificates (config, "", &faults);
    free (ports);
    buffer_clear (&faults);
    return denied;
}

bool preflight (const config_t *config, const char *file, buffer_t *faults)
{
    size_t before = faults->size;
    char why[LIMIT_SENTENCE_BYTES] = "";
    if (preflight_descriptors (config, why) != 0) {
        buffer_print (faults, "%s: %s\n", file, why);
        return false; /* further checks need sockets */
    }
    port_t *ports = memory_new (PORTS_COUNT, sizeof *ports);
    s_try_ports (config, ports);
    if (s_count (ports, EADDRNOTAVAIL) > 0) { /* the file is another machine's */
        free (ports);
        return true;
    }
    bool runs = s_runs (config, ports);
    for (size_t i = 0; i < PORTS_COUNT; i++)
        if (ports[i].error == EADDRINUSE && !runs)
            buffer_print (faults, "%s: %s\n", file, ports[i].why);
    free (ports);
    if (s_check_folder (config, why) != 0 || s_check_identity (config, why) != 0)
        buffer_print (faults, "%s: %s\n", file, why);
    return s_check_certificates (config, file, faults) && faults->size == before;
}
