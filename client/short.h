/*  short.h - the write of cw_set and its relatives, for a caller that has more to say. */
#ifndef CARTWHEEL_CLIENT_SHORT_H
#define CARTWHEEL_CLIENT_SHORT_H

#include "client/dispatch/replace.h"

/*  Returns the `replace` of such a write that begins now. replace_init has yet to see it. */
replace_t short_plan_replace (const cw_client_t *self, const cw_call_t *call,
                              const cw_call_options_t *more);
/*  Reads the key, and then sends the write with the context of that read. With `narrow`, the caller
 *  promises to base no further write on the result's context (replace.h). `result` may be NULL. */
cw_status_t short_replace (cw_client_t *self, cw_call_t call, cw_call_options_t more, bool narrow,
                           cw_result_t *result);
/*  Returns the fields that the changes name, or none if the write needs the whole key's context.
 *  The caller frees the items. */
key_name_list_t short_changed_fields (const cw_change_t *changes, size_t count);

#endif
