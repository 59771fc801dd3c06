/*  sandbox_library.c - see sandbox_library.h. A guard has the original function as its upvalue. */
#include "sandbox_library.h"

#include <lualib.h>

#define INDEX_MAX (1 << 20)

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

int sandbox_library_open (lua_State *lua)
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
