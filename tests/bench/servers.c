/*  servers.c - see servers.h. */
#include "servers.h"

#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <zmq.h>

#include "keeper.h"
#include "messages/codec.h"
#include "messages/memory.h"
#include "tests/loopback.h"
#include "usage.h"

#define WORDS_MAX 32
#define READY_TRIES 12000u
constexpr uint64_t READY_PAUSE_NS = 5'000'000;
constexpr uint64_t READY_REPLY_MS = 1'000;

typedef struct {
    endpoint_text_t client;
    endpoint_text_t peer;
    endpoint_text_t gossip;
} place_of_node_t;

static void s_fail (const char *what)
{
    fprintf (stderr, "bench: %s\n", what);
    exit (1);
}

/* ---- the echo ---- */

static void s_echo (const char *endpoint)
{
    prctl (PR_SET_NAME, "echo");
    void *context = zmq_ctx_new ();
    void *router = zmq_socket (context, ZMQ_ROUTER);
    if (zmq_bind (router, endpoint) != 0)
        _exit (1);
    for (;;) {
        zmq_msg_t frame;
        zmq_msg_init (&frame);
        if (zmq_msg_recv (&frame, router, 0) < 0)
            _exit (1);
        int more = zmq_msg_more (&frame);
        zmq_msg_send (&frame, router, more ? ZMQ_SNDMORE : 0);
    }
}

void servers_start_echo (servers_t *self)
{
    *self = (servers_t){.count = 1, .reached = 1, .protocol = &protocol_echo};
    memcpy (self->endpoints[0], loopback_endpoint ().text, sizeof self->endpoints[0]);
    self->pids[0] = keeper_fork ();
    if (self->pids[0] == 0)
        s_echo (self->endpoints[0]);
}

/* ---- processes ---- */

void servers_make_folder (servers_t *self)
{
    const char *base = getenv ("TMPDIR");
    snprintf (self->folder, sizeof self->folder, "%s/servers-XXXXXX", base ? base : "/tmp");
    if (mkdtemp (self->folder) == NULL)
        s_fail ("cannot make a folder for servers; TMPDIR says where");
}

void servers_make_data (const servers_t *self, size_t index)
{
    char path[sizeof self->folder + 32], target[PATH_MAX];
    const char *disk = getenv ("BENCH_DISKS");
    snprintf (path, sizeof path, "%s/data%zu", self->folder, index + 1);
    if (disk == NULL) {
        mkdir (path, 0700);
        return;
    }
    for (size_t i = 0; i < index && strchr (disk, ':') != NULL; i++)
        disk = strchr (disk, ':') + 1;
    snprintf (target, sizeof target, "%.*s/data-XXXXXX", (int) strcspn (disk, ":"), disk);
    if (mkdtemp (target) == NULL || symlink (target, path) != 0)
        s_fail ("cannot make a folder on a disk of BENCH_DISKS");
}

/*  Starts a program in the folder. */
static pid_t s_start (const servers_t *self, size_t number, char *const *words, const char *preload)
{
    pid_t pid = keeper_fork ();
    if (pid != 0)
        return pid;
    char name[32], *program = realpath (words[0], NULL);
    snprintf (name, sizeof name, "%zu.log", number + 1);
    int log = chdir (self->folder) == 0 ? open (name, O_WRONLY | O_CREAT | O_APPEND, 0600) : -1;
    dup2 (log, STDOUT_FILENO);
    dup2 (log, STDERR_FILENO);
    if (preload != NULL)
        setenv ("LD_PRELOAD", preload, 1);
    execv (program != NULL ? program : words[0], words);
    perror (words[0]);
    _exit (127);
}

void servers_fail (const servers_t *self, size_t number, const char *what)
{
    char path[sizeof self->folder + 32], line[512];
    snprintf (path, sizeof path, "%s/%zu.log", self->folder, number + 1);
    FILE *file = fopen (path, "r");
    while (file != NULL && fgets (line, sizeof line, file) != NULL)
        fputs (line, stderr);
    s_fail (what);
}

void servers_run (servers_t *self, const char *format, ...)
{
    char line[1024], *words[WORDS_MAX + 1] = {0}, *state = NULL;
    size_t count = 0;
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (line, sizeof line, format, arguments);
    va_end (arguments);
    for (char *word = strtok_r (line, " ", &state); word != NULL && count < WORDS_MAX;
         word = strtok_r (NULL, " ", &state))
        words[count++] = strcmp (word, "\"\"") == 0 ? word + 2 : word;
    self->pids[self->count] = s_start (self, self->count, words, NULL);
    self->count++;
}

uint64_t servers_cpu_ns (const pid_t *pids, size_t count)
{
    usage_t usage;
    usage_read (pids, count, &usage);
    return usage_cpu_ns (&usage);
}

/* ---- nodes ---- */

static FILE *s_create (const servers_t *self, const char *name)
{
    char path[sizeof self->folder + 32];
    snprintf (path, sizeof path, "%s/%s", self->folder, name);
    int fd = open (path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
    FILE *file = fd < 0 ? NULL : fdopen (fd, "w");
    if (file == NULL)
        s_fail ("cannot write a configuration");
    return file;
}

/*  All nodes and clients share one key pair, which does not change the cost of encryption. */
static void s_make_keys (servers_t *self)
{
    static const char *const FILES[] = {"all.cert_secret", "keys/all.cert"};
    char path[sizeof self->folder + 32];
    snprintf (path, sizeof path, "%s/keys", self->folder);
    if (zmq_curve_keypair (self->public_key, self->secret_key) != 0 || mkdir (path, 0700) != 0)
        s_fail ("cannot make keys; ZeroMQ has to be built with CURVE");
    for (size_t i = 0; i < 2; i++) {
        FILE *file = s_create (self, FILES[i]);
        fprintf (file, "curve\n    public-key = \"%s\"\n", self->public_key);
        if (i == 0)
            fprintf (file, "    secret-key = \"%s\"\n", self->secret_key);
        fclose (file);
    }
}

static void s_configure (const servers_t *self, const servers_shape_t *shape,
                         const place_of_node_t *places, size_t index)
{
    char name[32];
    servers_make_data (self, index);
    snprintf (name, sizeof name, "node%zu.cfg", index + 1);
    FILE *file = s_create (self, name);
    size_t majority = shape->replicas / 2 + 1;
    fprintf (file,
             "node\n    name = bench%zu\n    data = data%zu\n"
             "listen\n    client = %s\n    peer = %s\n"
             "    gossip = %s\n"
             "cluster\n    name = bench\n    n = %zu\n    r = %zu\n    w = %zu\n"
             "    seeds = \"%s\"\n"
             "store\n    durability = %s\n",
             index + 1, index + 1, places[index].client.text, places[index].peer.text,
             places[index].gossip.text, shape->replicas, majority, majority, places[0].gossip.text,
             shape->durability);
    if (shape->cache_mb > 0)
        fprintf (file, "    cache = %uMB\n", shape->cache_mb);
    fprintf (file, "log\n    level = warning\n");
    if (shape->curve)
        fprintf (file, "security\n    curve = yes\n    certificate = all.cert\n"
                       "    nodes = keys/\n    clients = keys/\n    operators = keys/\n");
    fclose (file);
}

int servers_ask (const servers_t *self, size_t index, const char *op, zmq_msg_t *reply)
{
    int reply_ms = READY_REPLY_MS, linger = 0, again_ms = 5;
    void *context = zmq_ctx_new ();
    void *socket = zmq_socket (context, ZMQ_REQ);
    buffer_t buffer;
    buffer_init (&buffer, 4096);
    request_t request = {0};
    GIVE (request, &request, op, bytes_text (op));
    (void) codec_encode (&request_schema, &request, &buffer);
    zmq_setsockopt (socket, ZMQ_LINGER, &linger, sizeof linger);
    zmq_setsockopt (socket, ZMQ_RCVTIMEO, &reply_ms, sizeof reply_ms);
    zmq_setsockopt (socket, ZMQ_RECONNECT_IVL, &again_ms, sizeof again_ms);
    if (*self->public_key) {
        zmq_setsockopt (socket, ZMQ_CURVE_SERVERKEY, self->public_key, 41);
        zmq_setsockopt (socket, ZMQ_CURVE_PUBLICKEY, self->public_key, 41);
        zmq_setsockopt (socket, ZMQ_CURVE_SECRETKEY, self->secret_key, 41);
    }
    zmq_connect (socket, self->endpoints[index]);
    zmq_send (socket, buffer.data, buffer.size, 0);
    zmq_msg_init (reply);
    int rc = zmq_msg_recv (reply, socket, 0) < 0 ? -1 : 0;
    zmq_close (socket);
    zmq_ctx_term (context);
    buffer_clear (&buffer);
    return rc;
}

/*  Whether the node says that it is ready, with that many members. */
static bool s_ready (const servers_t *self, size_t index)
{
    zmq_msg_t frame;
    bool ready = false;
    if (servers_ask (self, index, "status", &frame) == 0) {
        status_reply_t status;
        bytes_t bytes = bytes_view (zmq_msg_data (&frame), zmq_msg_size (&frame));
        ready = codec_decode (&status_reply_schema, bytes, &status, NULL) == 0 && status.ready &&
                status.members.count == self->count;
        codec_clear (&status_reply_schema, &status);
    }
    zmq_msg_close (&frame);
    return ready;
}

void servers_launch (servers_t *self, const char *program, const char *preload)
{
    unsigned tries = 0;
    for (size_t i = 0; i < self->count; i++) {
        char file[32], *path = memory_string (program), option[] = "--config";
        snprintf (file, sizeof file, "node%zu.cfg", i + 1);
        char *const words[] = {path, option, file, NULL};
        if (self->pids[i] == 0)
            self->pids[i] = s_start (self, i, words, preload);
        free (path);
    }
    for (size_t i = 0; i < self->count; i++)
        while (!s_ready (self, i)) {
            int status;
            if (waitpid (self->pids[i], &status, WNOHANG) != 0)
                servers_fail (self, i, "a node ended at once");
            if (++tries == READY_TRIES)
                s_fail ("the nodes did not become ready");
            nanosleep (&(struct timespec){.tv_nsec = READY_PAUSE_NS}, NULL);
        }
}

void servers_start_nodes (servers_t *self, const char *program, const servers_shape_t *shape)
{
    place_of_node_t places[SERVERS_NODES_MAX] = {0};
    *self = (servers_t){.count = shape->nodes, .reached = shape->nodes, .protocol = &protocol_node};
    servers_make_folder (self);
    for (size_t i = 0; i < shape->nodes; i++) {
        places[i] = (place_of_node_t){.client = loopback_endpoint (),
                                      .peer = loopback_endpoint (),
                                      .gossip = loopback_endpoint ()};
        memcpy (self->endpoints[i], places[i].client.text, sizeof self->endpoints[i]);
    }
    if (shape->curve)
        s_make_keys (self);
    for (size_t i = 0; i < shape->nodes; i++)
        s_configure (self, shape, places, i);
    servers_launch (self, program, shape->preload);
}

void servers_start_gateways (servers_t *self, const char *program, const char *command,
                             size_t count)
{
    for (size_t i = 0; i < count; i++) {
        endpoint_text_t listen = loopback_endpoint ();
        servers_run (self, "%.*s %s --node %s --listen %s", (int) strlen (program) - 1, program,
                     command, self->endpoints[i], listen.text + strlen ("tcp://"));
        memcpy (self->endpoints[i], listen.text, sizeof self->endpoints[i]);
    }
    self->reached = count;
    self->protocol = strcmp (command, "http") == 0 ? &protocol_http : &protocol_redis;
}

/* ---- the end ---- */

static void s_end (servers_t *self, int signal)
{
    int status;
    for (size_t i = 0; i < self->count; i++)
        if (self->pids[i] != 0)
            kill (self->pids[i], signal);
    for (size_t i = 0; i < self->count; i++) {
        if (self->pids[i] != 0)
            waitpid (self->pids[i], &status, 0);
        self->pids[i] = 0;
    }
}

void servers_stop_last (servers_t *self)
{
    self->reached = --self->count;
    kill (self->pids[self->count], SIGTERM);
    waitpid (self->pids[self->count], NULL, 0);
    self->pids[self->count] = 0;
}

void servers_kill (servers_t *self)
{
    s_end (self, SIGKILL);
}

void servers_stop (servers_t *self)
{
    int status;
    s_end (self, self->folder[0] == 0 ? SIGKILL : SIGTERM);
    if (self->folder[0] == 0)
        return;
    pid_t remover = fork ();
    if (remover == 0) {
        execlp ("rm", "rm", "-r", self->folder, (char *) NULL);
        _exit (1);
    }
    waitpid (remover, &status, 0);
    if (status != 0)
        fprintf (stderr, "bench: cannot remove %s\n", self->folder);
}
