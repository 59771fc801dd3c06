/*  sandbox.c - see sandbox.h. */
#include "sandbox.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

#define HOOK_COUNT 100     /* The hook runs after so many instructions. */
#define LARGE_BYTES 65536u /* One instruction may take long on a string or table of this size. */
#define PIECE_BYTES 256u   /* The compiler reads so much between two checks of the time. */
#define CHUNK_NAME "@user_script"

/* ---- limits ---- */

static uint64_t s_read_ms (clockid_t clock)
{
    struct timespec now;
    clock_gettime (clock, &now);
    return (uint64_t) now.tv_sec * 1000 + (uint64_t) now.tv_nsec / 1000000;
}

uint64_t sandbox_cpu_ms (void)
{
    return s_read_ms (CLOCK_THREAD_CPUTIME_ID);
}

/*  The CPU time costs a system call, so it is read once in a tick of the coarse clock. */
static bool s_is_late (sandbox_t *self)
{
    uint64_t before_ms = self->check_ms;
    self->check_ms = s_read_ms (CLOCK_MONOTONIC_COARSE);
    return self->check_ms != before_ms && sandbox_cpu_ms () > self->cpu_until_ms;
}

/*  Returns whether the run may go on with so many more bytes. */
static bool s_admits (sandbox_t *self, size_t bytes)
{
    bool large = bytes > SANDBOX_BYTES - self->bytes;
    if (!large && !s_is_late (self))
        return true;
    self->refused = true;
    snprintf (self->error, sizeof self->error, "a script has at most %u %s; do less in one script",
              large ? SANDBOX_BYTES >> 20 : SANDBOX_CPU_MS,
              large ? "MiB of memory" : "ms of CPU time");
    return false;
}

sandbox_t *sandbox_of (lua_State *lua)
{
    void *self;
    lua_getallocf (lua, &self);
    return self;
}

_Noreturn static void s_unwind (lua_State *lua)
{
    lua_pushnil (lua);
    lua_error (lua);
    abort ();
}

void sandbox_charge (lua_State *lua, size_t bytes)
{
    sandbox_t *self = sandbox_of (lua);
    if (!s_admits (self, bytes))
        s_unwind (lua);
    self->bytes += bytes;
}

void sandbox_refuse (lua_State *lua, const char *format, ...)
{
    sandbox_t *self = sandbox_of (lua);
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (self->error, sizeof self->error, format, arguments);
    va_end (arguments);
    self->refused = true;
    s_unwind (lua);
}

static void s_hook (lua_State *lua, lua_Debug *event)
{
    (void) event;
    sandbox_charge (lua, 0);
}

static void *s_allocate (void *argument, void *memory, size_t before, size_t after)
{
    sandbox_t *self = argument;
    if (self->lua && after > before && !s_admits (self, after - before))
        return NULL;
    if (self->lua && after >= LARGE_BYTES)
        lua_sethook (self->lua, s_hook, LUA_MASKCALL | LUA_MASKCOUNT, 1);
    self->bytes += after - before;
    if (after > 0)
        return realloc (memory, after);
    free (memory);
    return NULL;
}

/* ---- names ---- */

static int s_refuse_name (lua_State *lua)
{
    sandbox_refuse (lua, "scripts have no '%.40s'; the guide redis.md lists what they have",
                    luaL_checkstring (lua, 2));
}

static int s_read_missing_global (lua_State *lua)
{
    static const char in_redis[] =
        " _G _VERSION bit cjson cmsgpack collectgarbage coroutine gcinfo getmetatable load"
        " loadstring pcall rawequal rawget rawset setmetatable struct xpcall ";
    const char *name = luaL_checkstring (lua, 2);
    if (strstr (in_redis, lua_pushfstring (lua, " %s ", name)))
        return s_refuse_name (lua);
    return luaL_error (lua, "Script attempted to access nonexistent global variable '%s'", name);
}

static int s_write_missing (lua_State *lua)
{
    return luaL_error (lua, "Attempt to modify a readonly table");
}

static void s_seal (lua_State *lua, lua_CFunction read_missing)
{
    lua_newtable (lua);
    luaL_register (
        lua, NULL,
        (const luaL_Reg[]){{"__index", read_missing}, {"__newindex", s_write_missing}, {0}});
    lua_setmetatable (lua, -2);
}

void sandbox_seal (lua_State *lua)
{
    s_seal (lua, s_refuse_name);
}

/* ---- a run ---- */

static const char *s_read_piece (lua_State *lua, void *argument, size_t *size)
{
    bytes_t *rest = argument;
    const char *piece = (const char *) rest->data;
    *size = s_admits (sandbox_of (lua), 0) ? MIN (rest->size, PIECE_BYTES) : 0;
    *rest = *size > 0 ? bytes_view (piece + *size, rest->size - *size) : (bytes_t){0};
    return piece;
}

void sandbox_load (lua_State *lua, bytes_t source)
{
    if (source.size > 0 && source.data[0] == LUA_SIGNATURE[0])
        sandbox_refuse (lua, "a script cannot be bytecode; send its source");
    lua_pushvalue (lua, LUA_GLOBALSINDEX);
    s_seal (lua, s_read_missing_global);
    lua_pop (lua, 1);
    lua_gc (lua, LUA_GCSTOP, 0); /* The collector could free the chunk's name during parsing. */
    int failed = lua_load (lua, s_read_piece, &source, CHUNK_NAME);
    if (sandbox_of (lua)->refused)
        s_unwind (lua);
    if (failed)
        luaL_error (lua, "Error compiling script (new function): %s", lua_tostring (lua, -1));
    lua_gc (lua, LUA_GCRESTART, 0);
}

/*  Copies the error on the stack: a string, or a table whose `err` begins with an error code. */
static void s_describe (sandbox_t *self, lua_State *lua)
{
    bool coded = lua_istable (lua, -1);
    if (coded) {
        lua_pushliteral (lua, "err");
        lua_rawget (lua, -2);
    }
    const char *text = lua_tostring (lua, -1);
    snprintf (self->error, sizeof self->error, "%s%s", coded && text ? "" : "ERR ",
              text ? text : "unknown error");
}

sandbox_outcome_t sandbox_run (sandbox_t *self, lua_CFunction open, lua_CFunction body)
{
    lua_State *lua = lua_newstate (s_allocate, self);
    assert (lua);
    bool failed = lua_cpcall (lua, open, NULL);
    self->lua = lua; /* s_allocate enforces the limits only while this is set. */
    self->cpu_until_ms = sandbox_cpu_ms () + SANDBOX_CPU_MS;
    lua_sethook (lua, s_hook, LUA_MASKCALL | LUA_MASKCOUNT, HOOK_COUNT);
    failed = failed || lua_cpcall (lua, body, NULL);
    self->lua = NULL;
    if (failed && !self->refused)
        s_describe (self, lua);
    lua_close (lua);
    return self->refused ? SANDBOX_REFUSED : failed ? SANDBOX_FAILED : SANDBOX_DONE;
}
