/*  whole_key.h - reads the full state of a key, as a backup or a restore needs it. */
#ifndef CARTWHEEL_WHOLE_KEY_H
#define CARTWHEEL_WHOLE_KEY_H

#include "core/key/object.h"

/*  This is the decoded reply to a get with `whole`. It points into the reply's frame. */
typedef struct {
    get_reply_t reply;
    object_t object;
    uint64_t digest; /* as in the ops `keys` and `changes` */
} whole_key_t;

/*  Returns the `given` r, raised if needed so that r + w > n. 0 stands for the cluster's r. */
unsigned whole_key_read_quorum (const status_reply_t *view, unsigned given);
/*  Returns -1 if the frame is malformed. The caller clears the result in any case. */
int whole_key_decode (bytes_t frame, whole_key_t *result);
void whole_key_clear (whole_key_t *self);

#endif
