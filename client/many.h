/*  many.h - cw_many for the project's own programs, which report each call's failure. */
#ifndef CARTWHEEL_MANY_H
#define CARTWHEEL_MANY_H

#include "client/dispatch/replace.h"

typedef struct {
    char *message; /* The caller frees it. */
    reason_t reason;
} many_failure_t;

/*  Each member may be zero. */
typedef struct {
    many_failure_t *failures;       /* one for each call; only that of a failed call is set */
    replace_t **replaces;           /* the `replace` of each job */
    size_t answer_bytes;            /* as in dispatcher_options_t */
    void (*ended) (void *argument); /* is called after each call, and may clear results */
    void *argument;
} many_options_t;

/*  Like cw_many_with. */
size_t many_run (cw_client_t *self, cw_call_t *calls, const cw_call_options_t *with, size_t count,
                 many_options_t how);

#endif
