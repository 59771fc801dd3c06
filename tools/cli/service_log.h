/*  service_log.h - the standard error of a gateway, the dashboard or a continuous backup.
 *
 *  A log that cannot be written must stop no request. So a thread writes the lines, and they wait
 *  for it in a bounded buffer. Further lines are dropped, and a warning later says how many.
 *
 *  A node polls before it writes (actors/runtime/system/log.h). That costs a second at each stall,
 *  which a gateway with one thread cannot afford, and does not notice a file system that hangs.
 */
#ifndef CARTWHEEL_SERVICE_LOG_H
#define CARTWHEEL_SERVICE_LOG_H

/*  Starts the thread. Call it before the process has other threads. */
void service_log_start (void);
/*  Writes a line, which ends with a newline. Without that thread, it waits as long as it takes. */
void service_log_write (const char *line);
/*  Gives the waiting lines a last moment, before the process exits. */
void service_log_flush (void);

#endif
