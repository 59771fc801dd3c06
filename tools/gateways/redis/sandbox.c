/*  sandbox.c - see sandbox.h. */
#include "sandbox.h"

#include <assert.h>
#include <lualib.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

#define HOOK_COUNT 100     /* The hook runs after so many instructions. */
#define LARGE_BYTES 65536u /* One instruction may take long on a string or table of this size. */
#define PIECE_BYTES 256u   /* The compiler reads so much between two checks of the time. */
#define INDEX_MAX (1 << 20)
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

/* ---- the library; a guard has the original function as its upvalue ---- */

static int s_call_original (lua_State *lua)
{
    return lua_tocfunction (lua, lua_upvalueindex (1)) (lua);
}

static void s_check_index (lua_State *lua, lua_Number index)
{
    if (!(index >= -INDEX_MAX && index <= INDEX_MAX))
        sandbox_refuse (lua, "a list in a script has at most %d items", INDEX_MAX);
}

/*  A table with a few items can have a length of 2^30. */
static int s_guard_length (lua_State *lua)
{
    luaL_checktype (lua, 1, LUA_TTABLE);
    s_check_index (lua, (lua_Number) lua_objlen (lua, 1));
    return s_call_original (lua);
}

static int s_guard_insert (lua_State *lua)
{
    if (lua_gettop (lua) > 2)
        s_check_index (lua, lua_tonumber (lua, 2));
    return s_guard_length (lua);
}

/*  Lua's own `unpack` can overflow when it computes the number of results. */
static int s_guard_unpack (lua_State *lua)
{
    s_check_index (lua, lua_tonumber (lua, 2));
    s_check_index (lua, lua_tonumber (lua, 3));
    return s_guard_length (lua);
}

static int s_is_less (lua_State *lua)
{
    lua_pushboolean (lua, lua_lessthan (lua, 1, 2));
    return 1;
}

/*  Supplies a default comparison function, so that each comparison runs the hook's time check. */
static int s_guard_sort (lua_State *lua)
{
    if (lua_isnoneornil (lua, 2)) {
        lua_settop (lua, 1);
        lua_pushcfunction (lua, s_is_less);
    }
    return s_guard_length (lua);
}

/*  Repeats of an empty string take no memory, so no limit would end them. */
static int s_guard_rep (lua_State *lua)
{
    luaL_checkstring (lua, 1);
    luaL_checknumber (lua, 2);
    lua_settop (lua, 2);
    lua_pushvalue (lua, 1);
    return lua_objlen (lua, 1) == 0 ? 1 : s_call_original (lua);
}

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

/*  Pushes a table with the named members of a library. A `func` is the member's guard. */
static void s_open (lua_State *lua, lua_CFunction open, const luaL_Reg *members)
{
    lua_newtable (lua);
    lua_pushcfunction (lua, open);
    lua_call (lua, 0, 1);
    for (; members->name; members++) {
        lua_getfield (lua, -1, members->name);
        if (members->func)
            lua_pushcclosure (lua, members->func, 1);
        lua_setfield (lua, -3, members->name);
    }
    lua_pop (lua, 1);
}

static int s_open_all (lua_State *lua)
{
    static const luaL_Reg base[] = {{"assert", NULL},
                                    {"error", NULL},
                                    {"ipairs", NULL},
                                    {"next", NULL},
                                    {"pairs", NULL},
                                    {"select", NULL},
                                    {"tonumber", NULL},
                                    {"tostring", NULL},
                                    {"type", NULL},
                                    {"unpack", s_guard_unpack},
                                    {0}};
    static const luaL_Reg string[] = {
        {"byte", NULL},       {"char", NULL},    {"format", NULL}, {"len", NULL},   {"lower", NULL},
        {"rep", s_guard_rep}, {"reverse", NULL}, {"sub", NULL},    {"upper", NULL}, {0}};
    static const luaL_Reg table[] = {{"concat", NULL},
                                     {"getn", NULL},
                                     {"insert", s_guard_insert},
                                     {"maxn", NULL},
                                     {"remove", s_guard_length},
                                     {"sort", s_guard_sort},
                                     {0}};
    lua_settop (lua, 0);
    s_open (lua, luaopen_base, base);
    s_open (lua, luaopen_table, table);
    sandbox_seal (lua);
    lua_setfield (lua, 1, "table");
    lua_pushcfunction (lua, luaopen_math);
    lua_call (lua, 0, 1);
    lua_setfield (lua, 1, "math");
    s_open (lua, luaopen_string, string);
    sandbox_seal (lua);
    lua_pushliteral (lua, ""); /* Methods such as s:rep() must use the guarded table too. */
    lua_getmetatable (lua, -1);
    lua_pushvalue (lua, 2);
    lua_setfield (lua, -2, "__index");
    lua_settop (lua, 2);
    lua_setfield (lua, 1, "string");
    lua_replace (lua, LUA_GLOBALSINDEX);
    return 0;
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

sandbox_outcome_t sandbox_run (sandbox_t *self, lua_CFunction body)
{
    lua_State *lua = lua_newstate (s_allocate, self);
    assert (lua);
    bool failed = lua_cpcall (lua, s_open_all, NULL);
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
