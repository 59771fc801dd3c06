/*  threaded_server.c - a server whose threads share one client. It counts the visits of pages.
 *
 *  It prints its address. Send it a page's name, as by `echo home | nc 127.0.0.1 PORT`, and it
 *  answers with the count. $CARTWHEEL_NODE names other nodes than the default one.
 */
#define _POSIX_C_SOURCE 200809L
#include <arpa/inet.h>
#include <inttypes.h>
#include <pthread.h>
#include <signal.h>
#include <sys/socket.h>

#include "example.h"

#define THREADS_COUNT 32

static cw_client_t *s_shop;
static int s_listener;

static void s_answer (FILE *visitor)
{
    char page[EXAMPLE_KEY_CHARS];
    int64_t visits;
    if (!fgets (page, sizeof page, visitor))
        return;
    if (cw_add (s_shop, page, strcspn (page, "\r\n"), 1, NULL, &visits) == CW_OK)
        dprintf (fileno (visitor), "%" PRId64 "\n", visits);
    else /* The error is that of this thread's call. */
        dprintf (fileno (visitor), "error: %s\n", cw_error (s_shop));
}

static void *s_serve (void *unused)
{
    for (;;) {
        FILE *visitor = fdopen (accept (s_listener, NULL, NULL), "r");
        if (visitor) {
            s_answer (visitor);
            fclose (visitor);
        }
    }
    return unused;
}

int main (void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl (INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    s_listener = socket (AF_INET, SOCK_STREAM, 0);
    if (bind (s_listener, (struct sockaddr *) &address, size) || listen (s_listener, SOMAXCONN) ||
        getsockname (s_listener, (struct sockaddr *) &address, &size)) {
        perror ("cannot listen");
        return 1;
    }
    signal (SIGPIPE, SIG_IGN); /* A visitor may leave before its answer. */
    s_shop = example_open ();
    printf ("listening at 127.0.0.1:%d\n", ntohs (address.sin_port));
    fflush (stdout);
    pthread_t thread;
    for (int i = 1; i < THREADS_COUNT; i++)
        if (pthread_create (&thread, NULL, s_serve, NULL) != 0)
            return 1;
    s_serve (NULL);
}
