/*  keeper.h - ensures that no server or folder outlives a benchmark, however it ends. */
#ifndef CARTWHEEL_BENCH_KEEPER_H
#define CARTWHEEL_BENCH_KEEPER_H

#include <sys/types.h>

/*  Call this first. The program continues in a child process, with a new folder as TMPDIR. The
 *  parent waits for the child and its descendants, removes the folder, and exits as the child
 *  did. */
void keeper_begin (void);

/*  Works as fork, but the kernel kills the child when the caller ends. */
pid_t keeper_fork (void);

#endif
