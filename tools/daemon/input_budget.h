/*  input_budget.h - bounds the memory of large requests that libzmq reads from clients.
 *
 *  libzmq bounds the messages of each connection, but reads from all connections at once. So 1,200
 *  clients with 1 MB each would take 1.2 GB before the coordinator could refuse one request.
 *
 *  libzmq reads the body of a large message with calls of recv that ask for all its missing bytes.
 *  tools/daemon/syscall_shim.c reports those calls here. The bytes count until the coordinator has
 *  taken the message. Above the budget, connections in the middle of a large message are paused.
 *  They are resumed in order, a few at a time. Small requests and peers never wait.
 *
 *  While connections are paused, one that stalls in the middle of a message is closed.
 *
 *  There is one budget for the process. Any thread may call these functions.
 */
#ifndef CARTWHEEL_INPUT_BUDGET_H
#define CARTWHEEL_INPUT_BUDGET_H

#include <stddef.h>
#include <stdint.h>

/*  core/memory_share.h scales this to the node's memory. Resumed connections may add a quarter. */
#define INPUT_BUDGET_BYTES (128u << 20)
#define INPUT_BUDGET_DESCRIPTORS_COUNT 65536u /* higher descriptors are not counted */

/*  The connections that this listening socket accepts count against the budget. */
void input_budget_listen (int listener, uint64_t memory_bytes);
void input_budget_accept (int listener, int file);
/*  To be called before any descriptor is closed. */
void input_budget_close (int file);

/*  Returns true if a recv of `size` bytes is part of a client's large message. Only then are the
 *  next two functions called. */
bool input_budget_counts (int file, size_t size);
/*  Returns true if a recv that counts may be made now. Otherwise the connection is paused. */
bool input_budget_admits (int file, size_t size);
void input_budget_received (int file, size_t bytes);

/*  Resumes the calling thread's next paused connection and returns it, or -1 if none may resume.
 *  Sets `waiting` if any connection is paused; the caller then asks again within milliseconds. */
int input_budget_resume (bool *waiting);

/*  Frees the budget of a request that the coordinator has read; SIZE_MAX means all. */
void input_budget_taken (size_t bytes);

#endif
