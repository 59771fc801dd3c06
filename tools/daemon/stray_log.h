/*  stray_log.h - the log lines about connections that are refused below ZeroMQ.
 *
 *  The I/O threads of libzmq note such connections, and the main thread logs them: one line in 10 s
 *  for each reason. Any thread may call these functions.
 */
#ifndef CARTWHEEL_STRAY_LOG_H
#define CARTWHEEL_STRAY_LOG_H

#include <stdint.h>

#include "messages/limits.h"

typedef enum {
    STRAY_REDIS, /* The first three speak another protocol (first_bytes.h). */
    STRAY_HTTP,
    STRAY_TLS,
    STRAY_PARTS, /* The others have passed a bound of input_budget.h. */
    STRAY_SUBSCRIPTIONS,
    STRAY_FRAME,
    STRAY_STALLED,
    STRAY_CROWD,
    STRAY_COUNT
} stray_t;

/*  `file` is the connection, which must still be open. */
void stray_log_note (int file, stray_t reason);

/*  Writes the next line that is due. Returns false if none is. */
bool stray_log_line (uint64_t now_us, char text[LIMIT_SENTENCE_BYTES]);

#endif
