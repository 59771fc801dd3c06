/*  whole_key.c - see whole_key.h. */
#include "whole_key.h"

#include "core/hash.h"

unsigned whole_key_read_quorum (const status_reply_t *view, unsigned given)
{
    unsigned r = given > 0 ? given : view->r;
    return view->w > 0 && r + view->w <= view->n ? view->n - view->w + 1 : given;
}

int whole_key_decode (bytes_t frame, whole_key_t *result)
{
    *result = (whole_key_t){0};
    get_reply_t *got = &result->reply;
    if (codec_decode (&get_reply_schema, frame, got, NULL) != 0 || !HAS (get_reply, got, object) ||
        object_decode (got->object, &result->object) != 0)
        return -1;
    if (object_live (&result->object) > 0)
        result->digest = HAS (get_reply, got, digest) ? got->digest : hash_bytes (got->object);
    return 0;
}

void whole_key_clear (whole_key_t *self)
{
    object_clear (&self->object);
    codec_clear (&get_reply_schema, &self->reply);
}
