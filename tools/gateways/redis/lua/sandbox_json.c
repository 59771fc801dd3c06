/*  sandbox_json.c - see sandbox_json.h. */
#include "sandbox_json.h"

#define DEPTH_MAX 1000 /* This is CJSON's own limit. */

static void s_check_size (lua_State *lua, size_t bytes)
{
    if (bytes > SANDBOX_JSON_BYTES)
        sandbox_refuse (lua, "cjson takes at most %u KiB of JSON; keep the parts in a hash",
                        SANDBOX_JSON_BYTES >> 10);
}

/*  Adds a lower bound for the text of the value on top, which is inside `depth` tables. */
static void s_measure (lua_State *lua, int depth, size_t *bytes)
{
    *bytes += 1 + (lua_type (lua, -1) == LUA_TSTRING ? lua_objlen (lua, -1) : 0);
    s_check_size (lua, *bytes);
    if (!lua_istable (lua, -1))
        return;
    if (depth == DEPTH_MAX || !lua_checkstack (lua, LUA_MINSTACK))
        luaL_error (lua, "Cannot serialise, excessive nesting (%d)", depth + 1);
    sandbox_charge (lua, 0); /* An emptied table takes as long to walk as a full one. */
    for (lua_pushnil (lua); lua_next (lua, -2); lua_pop (lua, 1)) {
        *bytes += 1 + (lua_type (lua, -2) == LUA_TSTRING ? lua_objlen (lua, -2) : 0);
        s_measure (lua, depth + 1, bytes);
    }
}

static void s_call_original (lua_State *lua)
{
    lua_pushvalue (lua, lua_upvalueindex (1));
    lua_insert (lua, 1);
    sandbox_call_uninterrupted (lua);
}

int sandbox_json_encode (lua_State *lua)
{
    size_t bytes = 0;
    luaL_argcheck (lua, lua_gettop (lua) == 1, 1, "expected 1 argument");
    s_measure (lua, 0, &bytes);
    s_call_original (lua);
    s_check_size (lua, lua_objlen (lua, -1));
    return 1;
}

int sandbox_json_decode (lua_State *lua)
{
    size_t bytes;
    luaL_argcheck (lua, lua_gettop (lua) == 1, 1, "expected 1 argument");
    luaL_checklstring (lua, 1, &bytes);
    s_check_size (lua, bytes);
    s_call_original (lua);
    return 1;
}
