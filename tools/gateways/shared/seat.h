/*  seat.h - a connection's place in one of its server's queues, which have the oldest first. */
#ifndef CARTWHEEL_SEAT_H
#define CARTWHEEL_SEAT_H

#include <stddef.h>
#include <sys/queue.h>

typedef struct {
    TAILQ_HEAD (seat_list, seat) all;
    size_t count;
} seats_t;

typedef struct seat {
    void *connection;
    seats_t *queue; /* or NULL */
    TAILQ_ENTRY (seat) link;
} seat_t;

/*  Moves the seat to the end of `queue`, unless it is in that queue. NULL only removes it. */
static inline void seat_move (seat_t *self, seats_t *queue)
{
    if (self->queue == queue)
        return;
    if (self->queue) {
        TAILQ_REMOVE (&self->queue->all, self, link);
        self->queue->count--;
    }
    self->queue = queue;
    if (!queue)
        return;
    if (queue->count++ == 0)
        TAILQ_INIT (&queue->all);
    TAILQ_INSERT_TAIL (&queue->all, self, link);
}

#endif
