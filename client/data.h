/*  data.h - what a get, a put and a delete have in common, whether they go alone (data.c) or with many (many.c). */
#ifndef CARTWHEEL_DATA_H
#define CARTWHEEL_DATA_H

#include "call.h"

/*  A request and room for its reply. It points into itself, so it stays where it was made. */
typedef struct {
    call_t call;
    union {
        got_t got;
        written_t written;
    } reply;
    bool (*check) (const void *reply); /* whether the reply has what its op promises */
} chore_t;

/*  What can be refused without asking: sizes that no node takes, and that its transport would answer by silence. */
cw_status_t chore_check (cw_client_t *client, const cw_call_t *what);
/*  Makes the request, which lends all bytes from `what`. */
void chore_init (chore_t *self, const cw_call_t *what);
/*  The same two steps for a ttl and fields. `more->size` is not used. */
cw_status_t chore_check_more (cw_client_t *self, cw_op_t op, const cw_call_options_t *more);
void chore_add_more (chore_t *self, const cw_call_options_t *more);
/*  Whether a struct of the caller's has a member: its program may be older than this library. */
#define KNOWS(with, member) \
    ((with) && (with)->size >= offsetof (__typeof__ (*(with)), member) + sizeof (with)->member)

/*  What is in a struct of the caller's, whose program may be older than this library; 0, or empty:
 *  it does not say. */
uint32_t data_ttl (const cw_put_options_t *with);
cw_bytes_t data_field (const cw_put_options_t *with);
/*  After CW_OK and CW_NOT_FOUND: moves the reply into the result, an empty one; NULL: nobody wants it. */
void chore_deliver (chore_t *self, cw_result_t *result);
/*  Before chore_deliver: lists the fields of a get's reply in `fields`, which is empty. */
void chore_deliver_fields (const chore_t *self, cw_fields_t *fields);
/*  After a failure: the result keeps its context alone, so that the same call may be made again with it. */
void chore_fail (cw_result_t *result);

#endif
