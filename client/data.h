/*  data.h - requests and replies of get, put and delete, for data.c and dispatcher.c. */
#ifndef CARTWHEEL_DATA_H
#define CARTWHEEL_DATA_H

#include "call.h"

/*  A request and room for its reply. It points into itself, so it must not be moved. */
typedef struct {
    call_t call;
    union {
        get_reply_t got;
        write_reply_t written;
    } reply;
    bool (*check) (const void *reply); /* whether the reply has all required fields */
} data_request_t;

/*  Rejects sizes that no node accepts. A node's transport would drop them without a reply. */
cw_status_t data_check (cw_client_t *client, const cw_call_t *what);
/*  Builds the request, which borrows all bytes from `what`. */
void data_request_init (data_request_t *self, const cw_call_t *what);
/*  The same two steps for a ttl and fields. `more->size` is not used. */
cw_status_t data_check_options (cw_client_t *self, cw_op_t op, const cw_call_options_t *more);
void data_request_add_options (data_request_t *self, const cw_call_options_t *more);
/*  Whether the caller's struct has a member. The program may be older than this library. */
#define DATA_HAS_MEMBER(with, member) \
    ((with) && (with)->size >= offsetof (__typeof__ (*(with)), member) + sizeof (with)->member)

/*  These return 0 or an empty field if `with` is NULL or too short to have the member. */
uint32_t data_ttl (const cw_put_options_t *with);
cw_bytes_t data_field (const cw_put_options_t *with);
/*  After CW_OK or CW_NOT_FOUND: moves the reply into `result`, which is empty or NULL. */
void data_deliver (data_request_t *self, cw_result_t *result);
/*  Replaces `result` and `fields`, which may be NULL, at the end of a call. `self` has the reply
 *  after CW_OK and CW_NOT_FOUND. Otherwise it is NULL, and the result keeps only its context, so
 *  that the call can be repeated. */
void data_conclude (data_request_t *self, cw_result_t *result, cw_fields_t *fields);

#endif
