/*  init_process.h - the duties of process 1, for a program that is the first of its container.
 *
 *  Process 1 inherits all orphans, such as those of a health check that was cut short. Unless it
 *  collects them, they fill the container's table of processes. An init program in the image would
 *  not do, because a pod's `command` replaces the image's entry point.
 */
#ifndef CARTWHEEL_INIT_PROCESS_H
#define CARTWHEEL_INIT_PROCESS_H

/*  In process 1, it forks, and returns only in the child. The parent collects orphans, passes
 *  signals on, and exits with the child's status, or with 128 plus its fatal signal. In any other
 *  process, or if the fork fails, it does nothing. Call it before any thread starts. */
void init_process_fork (void);

#endif
