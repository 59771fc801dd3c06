/*  client_load.c - gets from many threads, each with a client of its own, for client.py.
 *
 *  client_load ENDPOINT THREADS GETS
 *
 *  It prints the CPU time of the process for one get, in µs. It uses only functions of release
 *  0.3.0, so it links with that library too.
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <zmq.h>

#include "client/cartwheel.h"

#define THREADS_MOST 256u
#define CALL_MS 10000

typedef struct {
    const char *endpoint;
    void *context;
    unsigned long gets; /* of each thread */
} load_t;

/*  Returns NULL after a failure. */
static void *s_run (void *argument)
{
    const load_t *load = argument;
    cw_client_t *client = cw_new_in (load->context, load->endpoint, CALL_MS);
    bool well = client != NULL;
    for (unsigned long i = 0; well && i < load->gets; i++) {
        cw_result_t result = {0};
        well = cw_get (client, "key", 3, NULL, &result) == CW_OK;
        cw_result_clear (&result);
    }
    cw_destroy (&client);
    return well ? argument : NULL;
}

int main (int argc, char **argv)
{
    unsigned long count = argc == 4 ? strtoul (argv[2], NULL, 10) : 0;
    if (count == 0 || count > THREADS_MOST) {
        fprintf (stderr, "usage: client_load ENDPOINT THREADS GETS\n");
        return 2;
    }
    load_t load = {argv[1], zmq_ctx_new (), strtoul (argv[3], NULL, 10)};
    pthread_t threads[THREADS_MOST];
    clock_t began = clock ();
    unsigned long started = 0, ended = 0;
    while (started < count && pthread_create (&threads[started], NULL, s_run, &load) == 0)
        started++;
    for (unsigned long i = 0; i < started; i++) {
        void *outcome = NULL;
        pthread_join (threads[i], &outcome);
        ended += outcome != NULL;
    }
    double used_us = (double) (clock () - began) * 1e6 / CLOCKS_PER_SEC;
    zmq_ctx_term (load.context);
    if (ended < count) {
        fprintf (stderr, "client_load: %lu threads failed\n", count - ended);
        return 1;
    }
    printf ("%.2f\n", used_us / (double) (count * load.gets));
    return 0;
}
