/*  sandbox.h - runs untrusted Lua 5.1, with limits of CPU time and memory.
 *
 *  A hook checks the time between instructions, and the allocator checks both limits. A run that
 *  reaches a limit is *refused*, and can do nothing more.
 *
 *  Building a state and compiling cost several times as much as a typical script. So the state and
 *  the compiled scripts are kept. A run cannot leave anything for the next one, because all that it
 *  can reach is its own, or is *sealed*: an empty table whose metatable finds the members. Code has
 *  no way to a metatable or to an environment. A state is dropped as a whole if it has grown, or if
 *  a run has changed a member of a seal.
 */
#ifndef CARTWHEEL_SANDBOX_H
#define CARTWHEEL_SANDBOX_H

#include <lauxlib.h>

#include "cpu_meter.h"
#include "messages/bytes.h"

constexpr uint64_t SANDBOX_CPU_MS = 50;
constexpr uint64_t SANDBOX_BYTES = 16 << 20;     /* A run may add so much to the state. */
constexpr uint64_t SANDBOX_KEPT_BYTES = 2 << 20; /* A larger state is not kept. */

typedef enum {
    SANDBOX_DONE,
    SANDBOX_FAILED,  /* The code has raised an error, as it would in Redis. */
    SANDBOX_REFUSED, /* It has reached a limit, or needs something that is left out. */
} sandbox_outcome_t;

/*  A zeroed sandbox is empty. It must not move while it has a state. */
typedef struct {
    char error[400]; /* The text of a failure begins with its code, such as ERR. */
    size_t bytes;    /* of the state */
    struct sandbox_run {
        void *argument;
        uint16_t random[3]; /* the state of math.random, once it is `seeded` */
        uint16_t seed[3];   /* its first state, if the script has not chosen that */
        bool seeded;
        /* If set, it gets the argument and the text of each cjson.encode on top of the stack. */
        void (*on_json) (lua_State *lua);
        /* Internal: */
        bool limited, refused;
        bool changed; /* It has changed a member of a seal. */
        bool large;   /* The state has had a large block. */
        size_t max_bytes;
        cpu_meter_t cpu;
    } run;
    lua_State *lua; /* internal */
} sandbox_t;

/*  Calls `body`. If there is no state, it first makes one, and `open` returns its globals. */
sandbox_outcome_t sandbox_run (sandbox_t *self, lua_CFunction open, lua_CFunction body,
                               void *argument);
/*  Frees the state, with the compiled scripts. */
void sandbox_clear (sandbox_t *self);

/* ---- inside `open` and `body`; all but the first may raise an error ---- */

sandbox_t *sandbox_of (lua_State *lua);
/*  Pushes the compiled source. */
void sandbox_load (lua_State *lua, bytes_t source);
/*  Pops a value into a global variable. It stays until it is set again, so each run must set it. */
void sandbox_set_global (lua_State *lua, const char *name);
/*  Replaces the table on top of the stack with its seal. Code that reads a name of `withheld` is
 *  refused. That is a list with spaces between the names. */
void sandbox_seal (lua_State *lua, const char *withheld);
/*  Raises the error of a write if the value is a seal. A raw write needs this check. */
void sandbox_check_unsealed (lua_State *lua, int index);
/*  Counts memory outside Lua toward the limit, and checks the time. */
void sandbox_charge (lua_State *lua, size_t bytes);
/*  Returns true if the run has used up its time. */
bool sandbox_is_late (lua_State *lua);
/*  Calls a function in C with one argument and one result, and checks the limits only afterwards.
 *  It is for one that would leak memory if an allocation failed. */
void sandbox_call_uninterrupted (lua_State *lua);
/*  Ends the run with SANDBOX_REFUSED. */
[[noreturn]] void sandbox_refuse (lua_State *lua, const char *format, ...)
    __attribute__ ((format (printf, 2, 3)));

#endif
