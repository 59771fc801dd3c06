/*  last_error.c - see last_error.h. */
#include "last_error.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "process.h"

/*  Stands for a thread. Unlike a pthread_t, it does not pass to a later one while a slot names
 *  it. */
typedef struct {
    atomic_size_t references; /* of the thread, and of its slots */
    atomic_bool has_ended;
} thread_t;

typedef struct slot {
    struct slot *next;
    thread_t *thread;
    bool has_called;
    last_error_t error;
} slot_t;

struct last_errors {
    uint64_t number; /* differs for each of the process */
    process_lock_t lock;
    slot_t *slots;
    const slot_t *latest; /* NULL: no thread has made a call */
};

static pthread_key_t s_key;
static bool s_has_key; /* Without one, the slots of threads that have ended are not used again. */
static thread_local struct {
    thread_t *thread;
    uint64_t number; /* of the last_errors_t that it has used last, ... */
    slot_t *slot;    /* ... and its slot there */
} s_own;

static void s_release (thread_t *thread)
{
    if (thread && --thread->references == 0)
        free (thread);
}

static void s_end_thread (void *thread)
{
    ((thread_t *) thread)->has_ended = true;
    s_release (thread);
    memset (&s_own, 0, sizeof s_own);
}

static void s_make_key (void)
{
    s_has_key = pthread_key_create (&s_key, s_end_thread) == 0;
}

static thread_t *s_thread (void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    if (!s_own.thread) {
        s_own.thread = memory_new (1, sizeof *s_own.thread);
        s_own.thread->references = 1;
        pthread_once (&once, s_make_key);
        if (s_has_key)
            pthread_setspecific (s_key, s_own.thread);
    }
    return s_own.thread;
}

static slot_t *s_find_slot (last_errors_t *self, thread_t *thread)
{
    slot_t *vacant = NULL;
    for (slot_t *slot = self->slots; slot; slot = slot->next)
        if (slot->thread == thread)
            return slot;
        else if (slot->thread->has_ended)
            vacant = slot;
    if (!vacant) {
        vacant = memory_new (1, sizeof *vacant);
        vacant->next = self->slots;
        self->slots = vacant;
    }
    s_release (vacant->thread);
    thread->references++;
    vacant->thread = thread;
    vacant->has_called = false;
    return vacant;
}

/*  Returns this thread's slot. The caller has the lock. */
static slot_t *s_slot (last_errors_t *self)
{
    if (s_own.number != self->number) {
        s_own.slot = s_find_slot (self, s_thread ());
        s_own.number = self->number;
    }
    return s_own.slot;
}

last_errors_t *last_errors_new (void)
{
    static _Atomic uint64_t count;
    last_errors_t *self = memory_new (1, sizeof *self);
    self->number = ++count;
    process_lock_init (&self->lock);
    return self;
}

void last_errors_destroy (last_errors_t **self_p)
{
    last_errors_t *self = *self_p;
    if (!self)
        return;
    for (slot_t *slot = self->slots, *next; slot; slot = next) {
        next = slot->next;
        s_release (slot->thread);
        free (slot);
    }
    process_lock_clear (&self->lock);
    free (self);
    *self_p = NULL;
}

void last_errors_set (last_errors_t *self, reason_t reason, const char *text)
{
    size_t size = strnlen (text, LAST_ERROR_CHARS - 1);
    process_lock (&self->lock);
    slot_t *slot = s_slot (self);
    memmove (slot->error.text, text, size);
    slot->error.text[size] = 0;
    slot->error.reason = size > 0 ? reason : REASON_NONE;
    slot->has_called = true;
    self->latest = slot;
    process_unlock (&self->lock);
}

const last_error_t *last_errors_get (last_errors_t *self)
{
    if (s_own.number == self->number && s_own.slot->has_called)
        return &s_own.slot->error;
    process_lock (&self->lock);
    slot_t *slot = s_slot (self);
    if (!slot->has_called && self->latest && self->latest != slot)
        slot->error = self->latest->error;
    process_unlock (&self->lock);
    return &slot->error;
}
