/*  watches.c - see watches.h. */
#include "watches.h"

#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "gateway.h"
#include "messages/memory.h"
#include "tools/cli/key.h"
#include "tools/backup/feed/watcher.h"
#include "tools/common/print.h"

constexpr uint64_t BLOCK_BYTES = 16'384;

typedef struct watch {
    exchange_t *exchange; /* It is NULL once the response is over. */
    int reader;           /* the main loop's end of the socket pair */
    pthread_t thread;
    /* The fields below belong to the thread. */
    FILE *writer;
    options_t options;
    cw_cluster_t user; /* With a login, `options` borrows from it. */
    char *prefix;
    bool all, marks;
    bool resumes; /* The client has reconnected, so it has missed what changed meanwhile. */
    watcher_t watcher;
    atomic_int status; /* of watcher_open */
} watch_t;

/*  Says why the stream ends. The event has a type, so that no reader takes it for a key. */
static void s_write_failure (watch_t *self)
{
    const follower_t *follower = &self->watcher.follower;
    reason_t reason = reason_for (follower->members.reason, (status_t) follower->status);
    char *why = print_text (bytes_text (follower->members.why), false);
    fputs ("event: error\ndata: ", self->writer);
    print_json_line (exchange_describe_refusal (cw_status_name (follower->status), reason, why),
                     self->writer, 0);
    fputc ('\n', self->writer);
    free (why);
}

static void *s_run (void *argument)
{
    watch_t *self = argument;
    bool open = watcher_open (&self->watcher, &self->options, self->prefix, self->all, self->marks);
    self->status = (int) self->watcher.follower.status;
    /* The first byte tells the main loop that `status` is set. The client does not get it. */
    fputc ('\n', self->writer);
    fputs (self->resumes ? "id: 1\ndata: " WATCHER_GAP "\n\n" : "id: 1\n\n", self->writer);
    if (fflush (self->writer) == 0 && open)
        watcher_run (&self->watcher, self->writer, true, fileno (self->writer));
    if (open && self->watcher.follower.status != CW_OK)
        s_write_failure (self);
    fclose (self->writer);
    follower_close (&self->watcher.follower);
    return NULL;
}

static void s_destroy (watch_t *self)
{
    close (self->reader);
    cw_cluster_clear (&self->user);
    free (self->prefix);
    free (self);
}

/*  Lets the watch connect with the user's token, so that the nodes enforce its rights. */
static void s_log_in (watch_t *self, const login_t *login)
{
    options_t *options = &self->options;
    self->user.endpoints = memory_string (login->options->endpoints);
    credentials_t keys = login->token;
    keys.spare = 0; /* each client adds the spare ports */
    cluster_secure (&self->user, &keys);
    options->endpoints = self->user.endpoints;
    options->certificate = self->user.own;
    options->server_keys = self->user.nodes;
    options->server_keys_count = self->user.nodes_count;
    options->spare = login->token.spare;
}

/*  Returns NULL if the process has no descriptors or threads left. */
static watch_t *s_start (exchange_t *exchange)
{
    int pair[2];
    if (socketpair (AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
        return NULL;
    watch_t *self = memory_new (1, sizeof *self);
    self->exchange = exchange;
    self->reader = pair[0];
    self->writer = fdopen (pair[1], "w");
    self->options = *exchange->gateway->options;
    if (exchange->order.login)
        s_log_in (self, exchange->order.login);
    self->prefix = key_print (input_bytes (&exchange->input, "prefix"));
    self->all = input_number (&exchange->input, "all", 0);
    self->marks = input_number (&exchange->input, "ready", 0);
    self->resumes = exchange_header (exchange, "Last-Event-ID") != NULL;
    if (self->writer && pthread_create (&self->thread, NULL, s_run, self) == 0)
        return self;
    if (self->writer)
        fclose (self->writer);
    else
        close (pair[1]);
    s_destroy (self);
    return NULL;
}

void watches_begin (exchange_t *exchange)
{
    watches_t *self = &exchange->gateway->watches;
    watch_t *watch = self->count < WATCHES_COUNT ? s_start (exchange) : NULL;
    if (watch)
        self->items[self->count++] = watch;
    else if (self->count < WATCHES_COUNT)
        exchange_fail (exchange, CW_OVERLOADED,
                       "the gateway has reached its limit on threads or on open files");
    else
        exchange_fail (exchange, CW_OVERLOADED, "the gateway has too many watches");
}

static ssize_t s_read (void *argument, uint64_t position, char *data, size_t size)
{
    watch_t *self = argument;
    (void) position;
    ssize_t count = recv (self->reader, data, size, MSG_DONTWAIT);
    if (count >= 0 || errno != EAGAIN)
        return count > 0 ? count : MHD_CONTENT_READER_END_OF_STREAM;
    exchange_suspend (self->exchange);
    return 0;
}

static void s_release (void *argument)
{
    watch_t *self = argument;
    self->exchange = NULL;
    shutdown (self->reader, SHUT_RDWR); /* The thread exits when it sees the socket shut down. */
}

static void s_respond (watch_t *self)
{
    exchange_t *exchange = self->exchange;
    struct MHD_Response *response = NULL;
    if (recv (self->reader, &(char){0}, 1, MSG_DONTWAIT) == 1 && self->status == CW_OK)
        response = MHD_create_response_from_callback (MHD_SIZE_UNKNOWN, BLOCK_BYTES, s_read, self,
                                                      s_release);
    if (response) {
        exchange_respond (exchange, MHD_HTTP_OK, "text/event-stream", response);
        exchange_add_header (exchange, "X-Accel-Buffering", "no"); /* for nginx */
        return;
    }
    exchange->order.reason = self->watcher.follower.members.reason;
    if (self->status == CW_OK)
        exchange_fail (exchange, CW_OVERLOADED, "");
    else
        exchange_fail (exchange, self->status == CW_FORBIDDEN ? CW_FORBIDDEN : CW_UNAVAILABLE,
                       self->watcher.follower.members.why);
    s_release (self);
}

size_t watches_poll (const watches_t *self, struct pollfd *items)
{
    for (size_t i = 0; i < self->count; i++) {
        const watch_t *watch = self->items[i];
        bool waits = watch->exchange && watch->exchange->suspended;
        items[i] = (struct pollfd){.fd = waits ? watch->reader : -1, .events = POLLIN};
    }
    return self->count;
}

void watches_work (watches_t *self, const struct pollfd *items, bool stops)
{
    size_t kept = 0;
    for (size_t i = 0; i < self->count; i++) {
        watch_t *watch = self->items[i];
        if (stops)
            shutdown (watch->reader, SHUT_RDWR);
        if (items[i].revents && watch->exchange->code == 0)
            s_respond (watch);
        else if (items[i].revents)
            exchange_resume (watch->exchange);
        if (!watch->exchange && pthread_tryjoin_np (watch->thread, NULL) == 0)
            s_destroy (watch);
        else
            self->items[kept++] = watch;
    }
    self->count = kept;
}

void watches_clear (watches_t *self)
{
    while (self->count > 0) {
        watch_t *watch = self->items[--self->count];
        pthread_join (watch->thread, NULL);
        s_destroy (watch);
    }
}
