/*  sandbox.h - runs untrusted Lua 5.1 in a fresh state, with limits of CPU time and memory.
 *
 *  The state has no files, no bytecode, no metatables and no `pcall`, so each error ends the run.
 *  A hook checks the time between instructions. It cannot interrupt a function of Lua's library, so
 *  those that may run long are left out (patterns), or have their arguments checked.
 */
#ifndef CARTWHEEL_SANDBOX_H
#define CARTWHEEL_SANDBOX_H

#include <lauxlib.h>

#include "messages/bytes.h"

#define SANDBOX_CPU_MS 50u
#define SANDBOX_BYTES (16u << 20)

typedef enum {
    SANDBOX_DONE,
    SANDBOX_FAILED,  /* The code has raised an error, as it would in Redis. */
    SANDBOX_REFUSED, /* It has reached a limit, or needs something that is left out. */
} sandbox_outcome_t;

/*  Zero it before the run. It may be the first member of a larger struct. */
typedef struct {
    char error[400]; /* The text of a failure begins with its code, such as ERR. */
    /* Internal: */
    lua_State *lua;
    bool refused;
    size_t bytes;
    uint64_t check_ms, cpu_until_ms;
} sandbox_t;

/*  Calls `open` and `body` in a new Lua state, and frees the state afterwards. */
sandbox_outcome_t sandbox_run (sandbox_t *self, lua_CFunction open, lua_CFunction body);
/*  Returns the CPU time of this thread. */
uint64_t sandbox_cpu_ms (void);

/* ---- inside `body`; all but the first may raise an error ---- */

sandbox_t *sandbox_of (lua_State *lua);
/*  Pushes the compiled source. Code can add no global variables from here on. */
void sandbox_load (lua_State *lua, bytes_t source);
/*  Seals the table on top of the stack: a script that reads a missing member is refused. */
void sandbox_seal (lua_State *lua);
/*  Counts memory outside Lua toward the limit, and checks the time. */
void sandbox_charge (lua_State *lua, size_t bytes);
/*  Ends the run with SANDBOX_REFUSED. */
_Noreturn void sandbox_refuse (lua_State *lua, const char *format, ...)
    __attribute__ ((format (printf, 2, 3)));

#endif
