/*  exit_status.h - the exit statuses of cartwheeld; docs/man/cartwheeld.8 explains them. */
#ifndef CARTWHEEL_EXIT_STATUS_H
#define CARTWHEEL_EXIT_STATUS_H

enum { EXIT_DONE = 0, EXIT_FAILED = 1, EXIT_USAGE = 2, EXIT_DAMAGED = 3 };
enum { EXIT_SETTINGS = 78 }; /* EX_CONFIG of sysexits.h; without --service it is EXIT_FAILED */

#endif
