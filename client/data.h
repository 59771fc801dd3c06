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

/*  Rejects a call that no node accepts. `more->size` is not used. A write gets the `changes` of its
 *  request, which borrow their bytes; after CW_OK the caller frees `changes->items`. */
cw_status_t data_check (cw_client_t *client, const cw_call_t *what, const cw_call_options_t *more,
                        change_list_t *changes);
/*  These build the request, but for its changes. It borrows all bytes from `what` and `more`. */
void data_request_init (data_request_t *self, const cw_call_t *what);
void data_request_add_options (data_request_t *self, const cw_call_options_t *more);
/*  Makes a get show only these fields, whose names it borrows. Its status and context are those of
 *  the whole key. A `narrow` context omits the counters of other fields, so it suits only a write
 *  of the named ones (gateway-protocol.md, A part of a large key). */
void data_request_select (data_request_t *self, key_name_list_t names, bool narrow);
/*  Returns "get", "set" and so on, or "invalid" for a number that is no op. */
const char *data_op_name (cw_op_t op);
/*  Whether a call of this op needs a put_id. */
bool data_has_put_id (cw_op_t op);

/*  Every node replies to a value below this size. If a frame exceeds limits/value by more than a
 *  MiB, the node disconnects instead, and all requests in flight are lost. So before a larger
 *  value, the client asks for that limit. */
constexpr uint64_t DATA_SAFE_BYTES = 900 * 1024;
/*  The size of a request's value. With several changes, an upper bound of the whole message. */
uint64_t data_value_bytes (const request_t *request);
/*  Whether the request is too large for a node with this limit. If so, `message` says why. */
bool data_exceeds (const request_t *request, uint64_t max, char message[CALL_MESSAGE_CHARS]);

/*  Whether the caller's struct has a member. The program may be older than this library. */
#define DATA_HAS_MEMBER(with, member) \
    ((with) && (with)->size >= offsetof (typeof (*(with)), member) + sizeof (with)->member)
/*  Returns a member of the caller's struct, or zero if the struct lacks it. */
#define DATA_MEMBER(with, member) \
    (DATA_HAS_MEMBER (with, member) ? (with)->member : (typeof ((with)->member)) {0})

/*  Returns a result's reply with the fields of a get, or zero. The items of its lists are freed. */
get_reply_t data_read_got (const cw_result_t *result);
/*  Returns the error of a call that has found no value. `self` is NULL, or has its reply. */
const char *data_why_missing (const data_request_t *self);
#define DATA_NO_VALUE "the key has no value"
#define DATA_ONLY_FIELDS "the key has only fields; read them with the option `fields`"
/*  Replaces `result` and `fields`, which may be NULL, at the end of a call. `self` has the reply
 *  after CW_OK and CW_NOT_FOUND. Otherwise it is NULL, and the result keeps only its context, so
 *  that the call can be repeated. */
void data_conclude (data_request_t *self, cw_result_t *result, cw_fields_t *fields);

#endif
