/*  sandbox.c - see sandbox.h. */
#include "sandbox.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "messages/minmax.h"

#define HOOK_COUNT 100 /* The hook runs after so many instructions. */
/* One instruction may take long on a string or table of this size. */
constexpr uint64_t LARGE_BYTES = 65'536;
/* The compiler reads so much between two checks of the time. */
constexpr uint64_t PIECE_BYTES = 256;
#define CHUNK_NAME "@user_script"
#define WITHHELD_GLOBALS                                                                          \
    "_G _VERSION cmsgpack collectgarbage coroutine gcinfo getmetatable load loadstring rawequal " \
    "rawget rawset setmetatable struct xpcall"

/*  The registry has two tables: the unsealed globals, and the compiled scripts by their sources. */
enum { GLOBALS = 1, COMPILED };

/* ---- limits ---- */

static bool s_is_late (struct sandbox_run *run)
{
    cpu_meter_poll (&run->cpu, SANDBOX_CPU_MS);
    return cpu_meter_exceeds (&run->cpu, SANDBOX_CPU_MS);
}

/*  Returns whether the run may go on with so many more bytes. */
static bool s_admits (sandbox_t *self, size_t bytes)
{
    struct sandbox_run *run = &self->run;
    if (run->refused)
        return false;
    bool large = self->bytes > run->max_bytes || bytes > run->max_bytes - self->bytes;
    if (!large && !s_is_late (run))
        return true;
    run->refused = true;
    snprintf (self->error, sizeof self->error,
              "a script has at most %" PRIu64 " %s; do less in one script",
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

[[noreturn]] static void s_unwind (lua_State *lua)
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
    self->run.max_bytes -= bytes;
}

bool sandbox_is_late (lua_State *lua)
{
    return s_is_late (&sandbox_of (lua)->run);
}

void sandbox_call_uninterrupted (lua_State *lua)
{
    sandbox_t *self = sandbox_of (lua);
    self->run.limited = false;
    int failed = lua_pcall (lua, 1, 1, 0);
    self->run.limited = true;
    sandbox_charge (lua, 0);
    if (failed)
        luaL_error (lua, "%s", lua_tostring (lua, -1));
}

void sandbox_refuse (lua_State *lua, const char *format, ...)
{
    sandbox_t *self = sandbox_of (lua);
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (self->error, sizeof self->error, format, arguments);
    va_end (arguments);
    self->run.refused = true;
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
    if (self->run.limited && after > before && !s_admits (self, after - before))
        return NULL;
    if (after >= LARGE_BYTES) {
        self->run.large = true;
        lua_sethook (self->lua, s_hook, LUA_MASKCALL | LUA_MASKCOUNT, 1);
    }
    self->bytes += after - before;
    if (after > 0)
        return realloc (memory, after);
    free (memory);
    return NULL;
}

/* ---- seals ---- */

/*  Its upvalue is the list of withheld names, with a space at each end. */
static int s_read_missing (lua_State *lua)
{
    const char *withheld = lua_tostring (lua, lua_upvalueindex (1)), *name = lua_tostring (lua, 2);
    if (name && strstr (withheld, lua_pushfstring (lua, " %s ", name)))
        sandbox_refuse (lua, "scripts have no '%.40s'; the guide redis.md lists what they have",
                        name);
    return 0;
}

static int s_read_missing_global (lua_State *lua)
{
    s_read_missing (lua);
    return luaL_error (lua, "Script attempted to access nonexistent global variable '%s'",
                       lua_tostring (lua, 2));
}

static int s_deny_write (lua_State *lua)
{
    return luaL_error (lua, "Attempt to modify a readonly table");
}

/*  A run may replace a global, as in `unpack = unpack or table.unpack`, and set any member of a
 *  library, such as `math.round`. Redis 7 denies both, but the manual promises them. */
static int s_write (lua_State *lua)
{
    luaL_getmetafield (lua, 1, "__index");
    lua_pushvalue (lua, 2);
    lua_rawget (lua, 4);
    if (lua_isnil (lua, 5) && lua_rawequal (lua, 1, LUA_GLOBALSINDEX))
        return s_deny_write (lua);
    sandbox_of (lua)->run.changed |= !lua_rawequal (lua, 3, 5);
    lua_pushvalue (lua, 2);
    lua_pushvalue (lua, 3);
    lua_rawset (lua, 4);
    return 0;
}

/*  Pops a value, which becomes the `__index` of the table below it. */
static void s_set_metatable (lua_State *lua, lua_CFunction write)
{
    lua_createtable (lua, 0, 2);
    lua_insert (lua, -2);
    lua_setfield (lua, -2, "__index");
    lua_pushcfunction (lua, write);
    lua_setfield (lua, -2, "__newindex");
    lua_setmetatable (lua, -2);
}

static void s_seal (lua_State *lua, lua_CFunction read_missing, const char *withheld)
{
    lua_pushfstring (lua, " %s ", withheld);
    lua_pushcclosure (lua, read_missing, 1);
    s_set_metatable (lua, s_deny_write);
    lua_newtable (lua);
    lua_insert (lua, -2);
    s_set_metatable (lua, s_write);
}

void sandbox_seal (lua_State *lua, const char *withheld)
{
    s_seal (lua, s_read_missing, withheld);
}

void sandbox_check_unsealed (lua_State *lua, int index)
{
    if (lua_istable (lua, index) && lua_getmetatable (lua, index))
        s_deny_write (lua);
}

void sandbox_set_global (lua_State *lua, const char *name)
{
    lua_rawgeti (lua, LUA_REGISTRYINDEX, GLOBALS);
    lua_pushstring (lua, name);
    lua_pushvalue (lua, -3);
    lua_rawset (lua, -3);
    lua_pop (lua, 2);
}

/* ---- a run ---- */

static const char *s_read_piece (lua_State *lua, void *argument, size_t *size)
{
    bytes_t *rest = argument;
    const char *piece = (const char *) rest->data;
    *size = s_admits (sandbox_of (lua), 0) ? MIN_OF (rest->size, PIECE_BYTES) : 0;
    *rest = *size > 0 ? bytes_view (piece + *size, rest->size - *size) : (bytes_t){0};
    return piece;
}

static void s_compile (lua_State *lua, bytes_t source)
{
    if (source.size > 0 && source.data[0] == LUA_SIGNATURE[0])
        sandbox_refuse (lua, "a script cannot be bytecode; send its source");
    lua_gc (lua, LUA_GCSTOP, 0); /* The collector could free the chunk's name during parsing. */
    int failed = lua_load (lua, s_read_piece, &source, CHUNK_NAME);
    lua_gc (lua, LUA_GCRESTART, 0);
    sandbox_charge (lua, 0);
    if (failed)
        luaL_error (lua, "Error compiling script (new function): %s", lua_tostring (lua, -1));
}

void sandbox_load (lua_State *lua, bytes_t source)
{
    lua_pushlstring (lua, source.size > 0 ? (const char *) source.data : "", source.size);
    lua_rawgeti (lua, LUA_REGISTRYINDEX, COMPILED);
    lua_pushvalue (lua, -2);
    lua_rawget (lua, -2);
    if (lua_isnil (lua, -1)) {
        lua_pop (lua, 1);
        s_compile (lua, source);
        lua_pushvalue (lua, -3);
        lua_pushvalue (lua, -2);
        lua_rawset (lua, -4);
    }
    lua_replace (lua, -3);
    lua_pop (lua, 1);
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

static int s_open (lua_State *lua)
{
    const lua_CFunction *open = lua_touserdata (lua, 1);
    lua_newtable (lua);
    lua_rawseti (lua, LUA_REGISTRYINDEX, COMPILED);
    lua_pushcfunction (lua, *open);
    lua_call (lua, 0, 1);
    lua_pushvalue (lua, -1);
    lua_rawseti (lua, LUA_REGISTRYINDEX, GLOBALS);
    s_seal (lua, s_read_missing_global, WITHHELD_GLOBALS);
    lua_replace (lua, LUA_GLOBALSINDEX);
    return 0;
}

sandbox_outcome_t sandbox_run (sandbox_t *self, lua_CFunction open, lua_CFunction body,
                               void *argument)
{
    struct sandbox_run *run = &self->run;
    *run = (struct sandbox_run){.argument = argument};
    if (!self->lua) {
        self->lua = lua_newstate (s_allocate, self);
        bool opened = self->lua && lua_cpcall (self->lua, s_open, &open) == 0;
        assert (opened);
    }
    run->max_bytes = self->bytes + SANDBOX_BYTES;
    cpu_meter_start (&run->cpu);
    run->limited = true;
    lua_sethook (self->lua, s_hook, LUA_MASKCALL | LUA_MASKCOUNT, HOOK_COUNT);
    bool failed = lua_cpcall (self->lua, body, NULL);
    run->limited = false;
    if (failed && !run->refused)
        s_describe (self, self->lua);
    lua_settop (self->lua, 0);
    /* The next run could use a large string without allocating it, and so without closer checks. */
    if (run->refused || run->changed || run->large || self->bytes > SANDBOX_KEPT_BYTES)
        sandbox_clear (self);
    return run->refused ? SANDBOX_REFUSED : failed ? SANDBOX_FAILED : SANDBOX_DONE;
}

void sandbox_clear (sandbox_t *self)
{
    if (self->lua)
        lua_close (self->lua);
    self->lua = NULL;
}
