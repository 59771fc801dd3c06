/*  single.h - one call on one key, which waits for its outcome: cw_get, cw_put and the like. */
#ifndef CARTWHEEL_CLIENT_SINGLE_H
#define CARTWHEEL_CLIENT_SINGLE_H

#include "client/dispatch/replace.h"

/*  `options` may be NULL. */
cw_call_t single_call (cw_op_t op, const void *key, size_t key_size, const cw_options_t *options);
/*  Checks and runs one call of any op. `result` may be NULL. */
cw_status_t single_run (cw_client_t *self, cw_call_t what, cw_call_options_t more,
                        cw_result_t *result);
/*  Works like single_run, but reads the write's context first, unless the write is conditional. It
 *  calls replace_init, and frees `replace->context` afterwards. */
cw_status_t single_replace (cw_client_t *self, cw_call_t what, cw_call_options_t more,
                            replace_t *replace, cw_result_t *result);
/*  Runs a narrow get of the named fields (data_request_select), and of those in `spans`. With
 *  spans, which may be none, each field has its rank. */
cw_status_t single_read_fields (cw_client_t *self, cw_call_t get, cw_call_options_t more,
                                key_name_list_t names, const rank_span_list_t *spans,
                                cw_result_t *result);
/*  Runs the get before a write that the caller makes, and notes its `absence` in `read`. */
cw_status_t single_read_before (cw_client_t *self, cw_call_t get, cw_call_options_t more,
                                prior_read_t *read, cw_result_t *result);

/*  The options of a put or a write, which may be NULL, as those of a call. */
cw_call_options_t single_put_options (const cw_put_options_t *with);
cw_call_options_t single_write_options (const cw_change_t *changes, size_t count,
                                        const cw_write_options_t *with);

#endif
