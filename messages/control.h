/*  control.h - control messages, which no queue inside a node drops.
 *
 *  Their sender waits for each reply. So they are few, and need no timer that repeats them.
 *  `access` and `allowed_keys` have no reply, but only an operator causes one.
 *
 *  `sync` and `snapshot` may be dropped, and are repeated. They must not wait for the last reply:
 *  the next flush would begin late, and an actor would route by an old ring. So only the mailbox
 *  bounds them while their receiver is stalled.
 */
#ifndef CARTWHEEL_CONTROL_H
#define CARTWHEEL_CONTROL_H

#include "message.h"

/*  Whether a full queue has to take this message too. NULL is no control message. */
static inline bool control_is (const message_t *message)
{
    if (message == NULL)
        return false;
    message_type_t type = message->type;
    return type == MESSAGE_load_rows || type == MESSAGE_load_rows_reply ||
           type == MESSAGE_persist_rows || type == MESSAGE_persist_rows_reply ||
           type == MESSAGE_hint_page || type == MESSAGE_hint_page_reply || type == MESSAGE_access ||
           type == MESSAGE_allowed_keys;
}

#endif
