/*  backlog.c - see backlog.h. */
#include "backlog.h"

#include <string.h>

#include "parking.h"

size_t backlog_bytes (const message_t *message)
{
    if (message->frame.size > 0 || message->type != MESSAGE_replicate)
        return message->frame.size;
    return message->replicate.state.size;
}

bool backlog_put (backlog_t *self, message_t *message, uint64_t now_us)
{
    size_t bytes = backlog_bytes (message);
    if (self->count == LIMIT_BACKLOG_COUNT ||
        (self->count > 0 && self->bytes + bytes > LIMIT_BACKLOG_BYTES))
        return false;
    self->items[self->count++] = (task_t){.message = message_take (message), .since_us = now_us};
    self->bytes += bytes;
    return true;
}

bool backlog_is_aged (const message_t *message)
{
    return message->type == MESSAGE_purge && message->purge.step >= PURGE_CONFIRM;
}

/*  Whether backlog_next_aged has the task. */
static bool s_is_apart (const task_t *task)
{
    return backlog_is_aged (task->message) || task->message->type == MESSAGE_list_tombstones;
}

task_t *backlog_next (backlog_t *self, bool listings_rest)
{
    bool purge_waits = false;
    for (size_t i = 0; i < self->count; i++) {
        task_t *task = &self->items[i];
        bool purges = task->message->type == MESSAGE_purge && !backlog_is_aged (task->message);
        bool rests = task->message->type == MESSAGE_scan && listings_rest;
        if (task->read_id == 0 && !rests && !(purges && purge_waits) && !s_is_apart (task))
            return task;
        purge_waits = purge_waits || purges;
    }
    return NULL;
}

task_t *backlog_next_aged (backlog_t *self)
{
    for (task_t *task = self->items; task < self->items + self->count; task++)
        if (task->read_id == 0 && s_is_apart (task))
            return task;
    return NULL;
}

uint64_t backlog_wake_us (backlog_t *self, uint64_t listings_us, uint64_t now_us)
{
    if (backlog_next (self, now_us < listings_us) != NULL || backlog_next_aged (self) != NULL)
        return now_us;
    return backlog_next (self, false) != NULL ? listings_us : UINT64_MAX;
}

void backlog_remove (backlog_t *self, task_t *task)
{
    self->bytes -= backlog_bytes (task->message);
    message_destroy (&task->message);
    message_destroy (&task->reply);
    memmove (task, task + 1, (size_t) (&self->items[--self->count] - task) * sizeof *task);
}

uint64_t backlog_suspend (backlog_t *self, task_t *task)
{
    return task->read_id = READ_ID_BACKLOG + self->read_ids++;
}

void backlog_resume (backlog_t *self, uint64_t read_id)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->items[i].read_id == read_id)
            self->items[i].read_id = 0;
}

void backlog_clear (backlog_t *self)
{
    while (self->count > 0)
        backlog_remove (self, &self->items[self->count - 1]);
}
