/*  connection_sets.c - see connection_sets.h. */
#include "connection_sets.h"

#include "client/client.h"
#include "client/dispatch/window.h"
#include "messages/minmax.h"
#include "reply_sizes.h"

set_size_t connection_sets_size (uint64_t sent_bytes, uint64_t read_bytes, uint64_t bytes)
{
    if (sent_bytes >= DATA_SAFE_BYTES || read_bytes >= WINDOW_PLACE_BYTES)
        return SET_LARGE;
    return bytes >= REPLY_SIZES_LARGE_BYTES ? SET_MEDIUM : SET_SMALL;
}

static size_t s_pending (const connection_set_t *set)
{
    return set->dispatcher ? dispatcher_pending (set->dispatcher) : 0;
}

static bool s_needs_poll (const connection_sets_t *self, const connection_set_t *set)
{
    return self->options.on_demand ? s_pending (set) > 0 : set->dispatcher != NULL;
}

/*  Returns the set of a size that has none yet. */
static connection_set_t s_make (connection_sets_t *self)
{
    connection_set_t *open = NULL;
    size_t count = 0;
    for (connection_set_t *set = self->sets; set < self->sets + SETS_COUNT; set++)
        if (set->client) {
            open = set;
            count++;
        }
    if (count == 0)
        return (connection_set_t){.client = self->client};
    if (count > 1 || s_needs_poll (self, open))
        return (connection_set_t){.client = client_new_beside (self->client)};
    connection_set_t moved = *open;
    *open = (connection_set_t){0};
    return moved;
}

dispatcher_t *connection_sets_open (connection_sets_t *self, set_size_t size)
{
    connection_set_t *set = &self->sets[size];
    if (!set->client)
        *set = s_make (self);
    if (!set->dispatcher)
        set->dispatcher = dispatcher_new (set->client, &self->options);
    return set->dispatcher;
}

void connection_sets_close (connection_sets_t *self)
{
    for (connection_set_t *set = self->sets; set < self->sets + SETS_COUNT; set++) {
        dispatcher_destroy (&set->dispatcher);
        if (set->client != self->client)
            client_destroy (&set->client);
        *set = (connection_set_t){0};
    }
}

size_t connection_sets_pending (const connection_sets_t *self)
{
    size_t count = 0;
    for (size_t i = 0; i < SETS_COUNT; i++)
        count += s_pending (&self->sets[i]);
    return count;
}

size_t connection_sets_max_items (const connection_sets_t *self)
{
    size_t count = 0;
    for (const connection_set_t *set = self->sets; set < self->sets + SETS_COUNT; set++)
        count += set->dispatcher ? dispatcher_max_items (set->dispatcher) : 0;
    return count;
}

size_t connection_sets_poll (connection_sets_t *self, struct pollfd *items)
{
    size_t count = 0;
    for (connection_set_t *set = self->sets; set < self->sets + SETS_COUNT; set++) {
        set->first = count;
        set->count =
            s_needs_poll (self, set) ? dispatcher_poll (set->dispatcher, items + count) : 0;
        count += set->count;
    }
    return count;
}

uint64_t connection_sets_due_ms (const connection_sets_t *self)
{
    uint64_t due_ms = UINT64_MAX;
    for (const connection_set_t *set = self->sets; set < self->sets + SETS_COUNT; set++) {
        uint64_t its_ms =
            s_needs_poll (self, set) ? dispatcher_due_ms (set->dispatcher) : UINT64_MAX;
        due_ms = MIN_OF (due_ms, its_ms);
    }
    return due_ms;
}

void connection_sets_cork (connection_sets_t *self, set_size_t end, bool corked)
{
    for (const connection_set_t *set = self->sets; set < self->sets + end; set++)
        if (set->dispatcher)
            dispatcher_cork (set->dispatcher, corked);
}

void connection_sets_work (connection_sets_t *self, const struct pollfd *items,
                           connection_sets_take_fn *take, void *argument)
{
    dispatch_outcome_t outcome;
    for (const connection_set_t *set = self->sets; set < self->sets + SETS_COUNT; set++) {
        if (items ? set->count == 0 : !s_needs_poll (self, set))
            continue;
        dispatcher_wake (set->dispatcher, items ? items + set->first : NULL);
        for (dispatch_t *job;
             s_needs_poll (self, set) && (job = dispatcher_next (set->dispatcher, &outcome));)
            take (argument, job, &outcome);
    }
}
