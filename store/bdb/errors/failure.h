/*  failure.h - the first failure of a store on disk, which ends its work in all threads. */
#ifndef CARTWHEEL_FAILURE_H
#define CARTWHEEL_FAILURE_H

#include <pthread.h>

#include "io_error.h"
#include "messages/limits.h"
#include "store/folder_pin.h"

/*  The caller sets `folder` and `lock`, and zeroes the rest. */
typedef struct {
    const char *folder;      /* borrowed */
    const folder_pin_t *pin; /* borrowed, or NULL (bdb_watch) */
    io_error_t io_error;
    _Atomic bool failed;
    _Atomic bool damaged;                  /* the failure is damage (store_damaged) */
    pthread_mutex_t lock;                  /* guards the fields below, which any thread may write */
    char db_message[LIMIT_SENTENCE_BYTES]; /* Berkeley DB's first messages */
    char error[LIMIT_SENTENCE_BYTES];      /* written once, before `failed` is set */
} failure_t;

/*  Keeps a message for the diagnosis of a later failure. NULL forgets all messages. */
void failure_note (failure_t *self, const char *sentence);
/*  Marks the store as failed, with the arguments of diagnosis_explain. Returns STORE_FAILED. */
int failure_set (failure_t *self, const char *doing, int error);
/*  Each thread calls this before it calls Berkeley DB. Returns false if the store has failed. */
bool failure_enter (failure_t *self);

#endif
