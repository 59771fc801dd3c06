/*  presence.h - lets the processes of one machine see a mark of each other while they run.
 *
 *  A mark is a shared lock on one byte of /proc/self/ns/net. So it needs no folder, all users see
 *  it, and it ends with its process. Like a loopback address, it holds in one network namespace.
 *  Any user can set any mark, so a mark may only make a program more careful.
 */
#ifndef CARTWHEEL_PRESENCE_H
#define CARTWHEEL_PRESENCE_H

#include <stdint.h>

/*  The mark of a `cartwheeld` that does not listen yet, because it waits for a host or a secret. */
#define PRESENCE_STARTING_NODE 0u

/*  Returns a descriptor without marks, or -1. Closing it ends its marks. */
int presence_open (void);
/*  Adds a mark to that descriptor, unless it is -1. Only the low 62 bits of a mark count. */
void presence_add (int presence, uint64_t mark);
/*  Returns true if any process has that mark, including this one. */
bool presence_has (uint64_t mark);

#endif
