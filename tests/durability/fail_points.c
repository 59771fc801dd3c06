/*  fail_points.c - a node with fail points: it kills itself at a chosen message.
 *
 *  FAIL_POINT in the environment is `send NAME COUNT FORMER` or `take NAME COUNT FORMER`. Counting
 *  starts when the first message FORMER is sent or taken. At the COUNTth message NAME, the process
 *  ends as by kill -9, before the message is sent or handled. The linker wraps the transport's
 *  functions (--wrap), so the node's code is unchanged.
 */
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "actors/runtime/net/transport.h"

static atomic_bool s_armed;
static atomic_uint s_passed;

static void s_pass (const char *way, const message_t *message)
{
    char wanted_way[8], wanted[40], former[40];
    unsigned count;
    const char *point = getenv ("FAIL_POINT"), *name = message_schema (message->type)->name;
    if (point == NULL ||
        sscanf (point, "%7s %39s %u %39s", wanted_way, wanted, &count, former) != 4)
        return;
    if (strcmp (name, former) == 0)
        atomic_store (&s_armed, true);
    if (atomic_load (&s_armed) && strcmp (way, wanted_way) == 0 && strcmp (name, wanted) == 0 &&
        atomic_fetch_add (&s_passed, 1) + 1 == count)
        kill (getpid (), SIGKILL);
}

void __real_transport_send (transport_t *self, address_t to, message_t **message_p);
void __wrap_transport_send (transport_t *self, address_t to, message_t **message_p);
message_t *__real_transport_next (transport_t *self);
message_t *__wrap_transport_next (transport_t *self);

void __wrap_transport_send (transport_t *self, address_t to, message_t **message_p)
{
    s_pass ("send", *message_p);
    __real_transport_send (self, to, message_p);
}

message_t *__wrap_transport_next (transport_t *self)
{
    message_t *message = __real_transport_next (self);
    if (message != NULL)
        s_pass ("take", message);
    return message;
}
