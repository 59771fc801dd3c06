/*  log.h - writes lines for the operator to standard error.
 *
 *      time=2026-03-01T12:00:00.123Z level=notice node="node1" thread=replica message="the message"
 *
 *  A line is one write (2), so lines of several threads and processes never mix. Its text may come
 *  from a socket, so all that is not printable is escaped (escape.h). All threads may share a log.
 *
 *  A reader that has stopped must not stop the node. A line waits for room for a second. From then
 *  on, lines are dropped at once until there is room again, and a warning says how many.
 */
#ifndef CARTWHEEL_LOG_H
#define CARTWHEEL_LOG_H

#include <pthread.h>

#include "core/effects.h"
#include "store/folder_pin.h"

typedef struct {
    char node[LIMIT_NAME_BYTES + 1];
    level_t level;           /* less urgent lines are not written */
    const folder_pin_t *pin; /* Lines get its name in place of its path. It begins as NULL. */
    int fd;                  /* standard error, but for tests */
    pthread_mutex_t lock;    /* held from the poll for room until the write */
    unsigned long dropped;   /* lines, since the last one that was written */
} log_t;

void log_init (log_t *self, const char *node, level_t level);

/*  Writes the line if its level is enabled. `who` is a role, or "main". */
void log_write (const log_t *self, const char *who, level_t level, const char *text);

/*  Prints whole lines, shorter than PIPE_BUF together, to standard error, or drops them if the
 *  reader has stopped. They are escaped. If the format is one line, so is the output. */
void log_print (const char *format, ...) __attribute__ ((format (printf, 1, 2)));

/*  The line as an event of topic `log` on the monitor stream; the caller owns it. Empty if the
 *  level is less urgent than notice, or not enabled. */
bytes_t log_event (const log_t *self, level_t level, const char *text);

#endif
