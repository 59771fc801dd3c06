/*  local_cluster.c - see local_cluster.h. */
#include "local_cluster.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ftw.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/folder.h"
#include "tools/common/print.h"

constexpr uint64_t CLUSTER_READY_MS = 60'000;
constexpr uint64_t CLUSTER_LOOK_MS = 20;

/*  Of each node: client, peer, gossip. */
enum { PORT_CLIENT, PORT_PEER, PORT_GOSSIP, PORTS };

typedef struct {
    char address[INET_ADDRSTRLEN];
    unsigned ports[CLUSTER_NODES][PORTS];
} places_t;

/*  Creates tour->data, which must be empty if it exists, or a temporary folder. On failure, prints
 *  the error and returns -1. Always call s_clear_folder afterwards. */
static int s_make_folder (data_folder_t *self, const tour_t *tour)
{
    *self = (data_folder_t){0};
    if (tour->data) {
        self->path = memory_string (tour->data);
        if (mkdir (self->path, 0755) && errno != EEXIST) {
            tour_complain ("%s cannot be created: %s", self->path,
                           folder_strerror (self->path, errno));
            return -1;
        }
        if (folder_empty (self->path))
            return 0;
        tour_complain ("%s is not an empty directory; name an empty one, or omit --data",
                       self->path);
        return -1;
    }
    /* Not /tmp, which is often in memory: the tour should use a disk. */
    const char *parent = getenv ("TMPDIR");
    self->path = print_format ("%s/cartwheel-tour-XXXXXX", parent && *parent ? parent : "/var/tmp");
    if (mkdtemp (self->path)) {
        self->temporary = true;
        return 0;
    }
    tour_complain ("%s cannot be created: %s; set TMPDIR to a directory on a disk", self->path,
                   folder_strerror (self->path, errno));
    return -1;
}

static int s_remove (const char *path, const struct stat *status, int kind, struct FTW *walk)
{
    (void) status, (void) kind, (void) walk;
    return remove (path);
}

/*  Removes the folder if it is temporary. */
static void s_clear_folder (data_folder_t *self)
{
    if (self->temporary && nftw (self->path, s_remove, FOPEN_MAX, FTW_DEPTH | FTW_PHYS))
        tour_complain ("%s cannot be removed: %s", self->path, strerror (errno));
    free (self->path);
    *self = (data_folder_t){0};
}

/*  `cartwheeld` in the folder of this program. */
static char *s_find_program (void)
{
    char own[4096];
    ssize_t size = readlink ("/proc/self/exe", own, sizeof own - 1);
    own[MAX_OF (size, 0)] = 0;
    char *slash = strrchr (own, '/');
    if (!slash)
        return memory_string ("cartwheeld");
    *slash = 0;
    return print_format ("%s/cartwheeld", own);
}

/*  Chooses an address for this process, and free ports on it. Prints any error and returns -1. */
static int s_find_places (places_t *places)
{
    unsigned pid = (unsigned) getpid ();
    struct sockaddr_in name = {.sin_family = AF_INET};
    name.sin_addr.s_addr = htonl (0x7f000000u | (64 + pid / 65024 % 128) << 16 |
                                  (pid / 254 % 256) << 8 | (1 + pid % 254));
    inet_ntop (AF_INET, &name.sin_addr, places->address, sizeof places->address);
    int sockets[CLUSTER_NODES * PORTS];
    int rc = 0;
    for (size_t i = 0; i < CLUSTER_NODES * PORTS; i++) {
        socklen_t size = sizeof name;
        name.sin_port = 0;
        sockets[i] = socket (AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
        if (sockets[i] == -1 || bind (sockets[i], (struct sockaddr *) &name, sizeof name) ||
            getsockname (sockets[i], (struct sockaddr *) &name, &size))
            rc = -1;
        places->ports[i / PORTS][i % PORTS] = ntohs (name.sin_port);
    }
    if (rc)
        tour_complain ("no free ports on the loopback address %s: %s", places->address,
                       strerror (errno));
    for (size_t i = 0; i < CLUSTER_NODES * PORTS; i++)
        if (sockets[i] != -1)
            close (sockets[i]);
    return rc;
}

static int s_write_config (const node_process_t *node, const places_t *places, size_t at)
{
    const unsigned *ports = places->ports[at];
    FILE *file = fopen (node->config, "w");
    if (file) {
        fprintf (file, "node\n    name = %s\n    data = %s\n    zone = rack-%zu\n", node->name,
                 node->name, at + 1);
        fprintf (
            file, "listen\n    client = %s\n    peer = tcp://%s:%u\n    gossip = tcp://%s:%u\n",
            node->client, places->address, ports[PORT_PEER], places->address, ports[PORT_GOSSIP]);
        fputs ("cluster\n    name = tour\n    n = 3\n    r = 2\n    w = 2\n    seeds = \"", file);
        for (size_t i = 0; i < CLUSTER_NODES; i++)
            fprintf (file, "%stcp://%s:%u", i ? " " : "", places->address,
                     places->ports[i][PORT_GOSSIP]);
        fputs ("\"\n", file);
        if (fclose (file) == 0)
            return 0;
    }
    tour_complain ("%s cannot be written: %s", node->config, strerror (errno));
    return -1;
}

/*  All endpoints, beginning with that of the node `first`. */
static char *s_list (const local_cluster_t *self, size_t first)
{
    const node_process_t *nodes = self->nodes;
    return print_format ("%s %s %s", nodes[first].client, nodes[(first + 1) % 3].client,
                         nodes[(first + 2) % 3].client);
}

int local_cluster_create (local_cluster_t *self, const tour_t *tour)
{
    *self = (local_cluster_t){0};
    self->program = tour->program ? memory_string (tour->program) : s_find_program ();
    if (access (self->program, X_OK)) {
        tour_complain ("%s cannot be run: %s; name the node's program with --program",
                       self->program, strerror (errno));
        return -1;
    }
    places_t places;
    if (s_make_folder (&self->folder, tour) || s_find_places (&places))
        return -1;
    for (size_t i = 0; i < CLUSTER_NODES; i++) {
        node_process_t *node = &self->nodes[i];
        node->name = print_format ("node%zu", i + 1);
        node->config = print_format ("%s/%s.cfg", self->folder.path, node->name);
        node->log = print_format ("%s/%s.log", self->folder.path, node->name);
        node->client = print_format ("tcp://%s:%u", places.address, places.ports[i][PORT_CLIENT]);
        if (s_write_config (node, &places, i))
            return -1;
    }
    for (size_t i = 0; i < CLUSTER_NODES; i++)
        self->endpoints[i] = s_list (self, i);
    return 0;
}

bool local_cluster_runs (local_cluster_t *self)
{
    bool all = true;
    for (size_t i = 0; i < CLUSTER_NODES; i++)
        if (node_process_ended (&self->nodes[i]))
            all = false;
    return all;
}

/*  The first node that is not ready or does not reach all members, or NULL. */
static const node_process_t *s_unready (const local_cluster_t *self)
{
    for (size_t i = 0; i < CLUSTER_NODES; i++) {
        node_view_t view;
        if (!node_process_view (&self->nodes[i], &view) || !view.ready ||
            view.reached < CLUSTER_NODES)
            return &self->nodes[i];
    }
    return NULL;
}

int local_cluster_start (local_cluster_t *self, const tour_t *tour)
{
    for (size_t i = 0; i < CLUSTER_NODES; i++)
        if (!self->nodes[i].pid && node_process_start (&self->nodes[i], self->program))
            return -1;
    uint64_t limit_us = clock_now_us () + (uint64_t) CLUSTER_READY_MS * 1000;
    const node_process_t *node = s_unready (self);
    while (node && clock_now_us () < limit_us) {
        if (!local_cluster_runs (self) || tour_wait (tour, CLUSTER_LOOK_MS))
            return -1;
        node = s_unready (self);
    }
    if (!node)
        return 0;
    tour_complain ("%s was not ready within %" PRIu64 " s, or did not reach the others", node->name,
                   CLUSTER_READY_MS / 1000);
    node_process_show_log (node);
    return -1;
}

bool local_cluster_hints (const local_cluster_t *self, uint64_t *hints)
{
    *hints = 0;
    for (size_t i = 0; i < CLUSTER_NODES; i++) {
        node_view_t view;
        if (!self->nodes[i].pid)
            continue;
        if (!node_process_view (&self->nodes[i], &view))
            return false;
        *hints += view.hints;
    }
    return true;
}

int local_cluster_stop (local_cluster_t *self, const tour_t *tour)
{
    int rc = 0;
    for (size_t i = 0; i < CLUSTER_NODES; i++)
        if (node_process_stop (&self->nodes[i], tour))
            rc = -1;
    return rc;
}

void local_cluster_clear (local_cluster_t *self)
{
    for (size_t i = 0; i < CLUSTER_NODES; i++) {
        node_process_clear (&self->nodes[i]);
        free (self->endpoints[i]);
    }
    s_clear_folder (&self->folder);
    free (self->program);
    *self = (local_cluster_t){0};
}
