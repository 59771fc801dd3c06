/*  write.h - several changes of one key in one request. */
#ifndef CARTWHEEL_CLIENT_WRITE_H
#define CARTWHEEL_CLIENT_WRITE_H

#include "data.h"

/*  Checks more->changes, and makes the `changes` of a request, which borrow their bytes. After
 *  CW_OK the caller frees list->items. */
cw_status_t write_convert (cw_client_t *client, const cw_call_options_t *more, change_list_t *list);

/*  The arguments of cw_write as those of a call. `with` may be NULL. */
cw_call_options_t write_options (const cw_change_t *changes, size_t count,
                                 const cw_write_options_t *with);

#endif
