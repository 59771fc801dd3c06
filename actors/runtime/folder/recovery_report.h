/*  recovery_report.h - tells the log and clients how far the store's recovery has come.
 *
 *  No actor runs yet. If recovery takes long, the main thread therefore opens the clients' socket,
 *  and refuses each request with the progress. An operator then sees that the node runs.
 */
#ifndef CARTWHEEL_RECOVERY_REPORT_H
#define CARTWHEEL_RECOVERY_REPORT_H

#include "actors/runtime/net/client_socket.h"
#include "actors/runtime/system/log.h"
#include "store/store.h"

/*  The caller sets the first three fields, and zeroes the others. */
typedef struct {
    const log_t *log;
    listen_t listen;
    uint64_t value_bytes; /* limits/value */
    uint64_t began_us;
    uint64_t logged_us;      /* the last line */
    uint64_t looked_us;      /* the last look for requests */
    bool listened;           /* it has tried to open `socket` */
    client_socket_t *socket; /* or NULL */
    drop_counters_t drops;
} recovery_report_t;

/*  For `recovering` of store_options_t, whose `argument` is the report. */
void recovery_report_step (const store_options_t *options, unsigned percent);
/*  Closes the socket. Its port is free soon afterwards. */
void recovery_report_end (recovery_report_t *self);

#endif
