/*  input_hooks.h - tells the program about the input of clients, so that it can bound its memory.
 *  That bound belongs to the whole process (tools/daemon/input_budget.h).
 */
#ifndef CARTWHEEL_INPUT_HOOKS_H
#define CARTWHEEL_INPUT_HOOKS_H

#include <stddef.h>
#include <stdint.h>

/*  Both functions are set, or neither. Any thread may call them. */
typedef struct {
    /* This descriptor accepts clients. The node may use `memory_bytes`; 0: it is not limited. */
    void (*listen) (int listener, uint64_t memory_bytes);
    /* The coordinator has taken a request of this size. SIZE_MAX: it has taken all. */
    void (*taken) (size_t bytes);
} input_hooks_t;

#endif
