/*  input_budget.h - bounds the memory of what libzmq reads from the connections of each port.
 *
 *  libzmq does not bound the parts of a message, the subscriptions, or the sum of all connections.
 *  So syscall_shim.c shows this module each byte before libzmq gets it. Each port has its own
 *  bounds, so that clients never hold up members. A message counts until the port's actor next
 *  finds its socket empty. A slow node delays ordinary requests, but keeps their connections.
 *
 *  - A *large* frame is reserved at its header, before libzmq allocates it. Above the budget, it
 *    waits for its turn. While frames wait, a connection that stalls in a large one is closed.
 *  - Small frames have a budget of the same size. Above it, a connection is read only once until
 *    the socket is empty again.
 *  - *Surplus* is what no request has: parts beyond the envelope, and subscriptions. It cannot wait
 *    for its turn, because it may never end. A connection that adds too much is closed.
 *  - A port takes as many connections as fit into a quarter of the node's memory.
 */
#ifndef CARTWHEEL_INPUT_BUDGET_H
#define CARTWHEEL_INPUT_BUDGET_H

#include <sys/types.h>

#include "actors/runtime/net/input_hooks.h"

/*  core/memory_share.h scales this to the node's memory. The last frame may pass it. */
constexpr uint64_t INPUT_BUDGET_BYTES = 64 << 20;
constexpr uint64_t INPUT_BUDGET_MIN_BYTES = 8 << 20;
constexpr uint64_t INPUT_BUDGET_SURPLUS_BYTES = 4 << 20;
#define INPUT_BUDGET_DESCRIPTORS_COUNT 65536u /* A connection with a higher one is refused. */

extern const input_hooks_t input_budget_hooks;

/*  The descriptor listens. It belongs to the port that this thread is binding, if any. */
void input_budget_listen (int listener);
/*  Returns false if the port is full. The caller then closes `file`. */
bool input_budget_accept (int listener, int file);
/*  To be called before any descriptor is closed. */
void input_budget_close (int file);

/*  Returns true for a connection of a port. Only its I/O thread of libzmq calls the next three
 *  functions for it. Any thread may call the others. */
bool input_budget_watches (int file);
/*  Returns how many of `size` bytes a recv may ask for, and may overwrite `buffer`. At 0, the
 *  connection is paused. At -1, recv must fail with the errno that is set. */
ssize_t input_budget_allowance (int file, void *buffer, size_t size);
/*  Takes the bytes of that recv. Returns false if libzmq must get an error instead. */
bool input_budget_received (int file, const void *data, size_t size);
/*  Takes a frame that libzmq has decrypted as a CURVE server. The address of the key tells the
 *  connection: a new one belongs to the connection that this thread has read last. */
void input_budget_decrypted (const void *key, const uint8_t *plain, size_t size);

/*  Resumes the calling thread's next paused connection and returns it, or -1 if none may resume.
 *  Sets `waiting` if any connection is paused; the caller then asks again within milliseconds. */
int input_budget_resume (bool *waiting);

#endif
