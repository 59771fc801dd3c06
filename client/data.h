/*  data.h - requests and replies of the ops on one key, for single calls and the dispatcher. */
#ifndef CARTWHEEL_DATA_H
#define CARTWHEEL_DATA_H

#include "call.h"

/*  A request and room for its reply. It points into itself, so it must not be moved. */
typedef struct {
    call_t call;
    union {
        get_reply_t got;
        write_reply_t written;
        add_reply_t added;
    } reply;
    bool sums; /* data_conclude adds the counts of a get to its values. */
} data_request_t;

/*  Rejects sizes that no node accepts. A node's transport would drop them without a reply. */
cw_status_t data_check (cw_client_t *client, const cw_call_t *what);
/*  Builds the request, which borrows all bytes from `what`. */
void data_request_init (data_request_t *self, const cw_call_t *what);
/*  The same two steps for further options, but see write.h. `more->size` is not used. */
cw_status_t data_check_options (cw_client_t *self, cw_op_t op, const cw_call_options_t *more);
void data_request_add_options (data_request_t *self, const cw_call_options_t *more);
/*  Whether a call of this op needs a put_id. */
bool data_has_put_id (cw_op_t op);

/*  Whether the caller's struct has a member. The program may be older than this library. */
#define DATA_HAS_MEMBER(with, member) \
    ((with) && (with)->size >= offsetof (__typeof__ (*(with)), member) + sizeof (with)->member)

/*  Initializes `if_unchanged` and `again` from the options of a put, delete or write. */
#define DATA_CONDITION(with)                                                                \
    .if_unchanged = DATA_HAS_MEMBER (with, again) ? (with)->if_unchanged : (cw_bytes_t){0}, \
    .again = DATA_HAS_MEMBER (with, again) && (with)->again

/*  Sets the client's error for a get that has found no value. */
void data_say_missing (cw_client_t *client, bool has_fields);
/*  After CW_OK or CW_NOT_FOUND: moves the reply into `result`, which is empty or NULL. */
void data_deliver (data_request_t *self, cw_result_t *result);
/*  Replaces `result` and `fields`, which may be NULL, at the end of a call. `self` has the reply
 *  after CW_OK and CW_NOT_FOUND. Otherwise it is NULL, and the result keeps only its context, so
 *  that the call can be repeated. */
void data_conclude (data_request_t *self, cw_result_t *result, cw_fields_t *fields);

#endif
