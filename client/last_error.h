/*  last_error.h - the error of each thread's last call on one client, for cw_error and cw_reason.
 *
 *  The client owns the texts, so one outlives its thread, until another thread takes its place.
 */
#ifndef CARTWHEEL_CLIENT_LAST_ERROR_H
#define CARTWHEEL_CLIENT_LAST_ERROR_H

#include "messages/limits.h"
#include "messages/reason.h"

#define LAST_ERROR_CHARS (LIMIT_SENTENCE_BYTES + 512)

typedef struct {
    char text[LAST_ERROR_CHARS];
    reason_t reason; /* REASON_NONE while the text is empty */
} last_error_t;

typedef struct last_errors last_errors_t;

last_errors_t *last_errors_new (void);
void last_errors_destroy (last_errors_t **self_p);

/*  Records the end of a call of this thread. `text` may be the thread's present one. */
void last_errors_set (last_errors_t *self, reason_t reason, const char *text);
/*  Returns this thread's error. If it has made no call, that is a copy of the latest of any. */
const last_error_t *last_errors_get (last_errors_t *self);

#endif
