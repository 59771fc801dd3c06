/*  sandbox_match.c - see sandbox_match.h. In Lua 5.1, a pattern ends at its first zero byte. */
#include "sandbox_match.h"

#include <ctype.h>
#include <sys/param.h>

#define STEPS_MAX 1e7    /* They take about SANDBOX_CPU_MS. */
#define REPEATS_MAX 200u /* The matcher recurses for each, and has no limit of its own. */
#define SPECIAL_BYTES "^$*+?.([%-"

/*  Returns the end of the item that matches one byte: a set, an escape, or that byte. */
static const char *s_skip_class (const char *at)
{
    if (*at != '[')
        return at + (*at == '%' && at[1] ? 2 : *at != 0);
    at += at[1] == '^' ? 2 : 1;
    do /* The first byte of a set may be its bracket. */
        at += *at == '%' && at[1] ? 2 : *at != 0;
    while (*at && *at != ']');
    return at + (*at != 0);
}

/*  Returns the number of repeats. `last` tells whether the pattern ends with one that cannot fail
 *  after its first byte. */
static size_t s_count_repeats (const char *at, bool *last)
{
    size_t count = 0;
    *last = false;
    while (*at) {
        if (*at == '(' || *at == ')') {
            at++;
            continue;
        }
        *last = false;
        if (*at == '%' && at[1] == 'f')
            at = s_skip_class (at + 2);
        else if (*at == '%' && (at[1] == 'b' || isdigit ((uint8_t) at[1]))) {
            at += strnlen (at, at[1] == 'b' ? 4 : 2);
            count++;
        } else {
            at = s_skip_class (at);
            *last = *at && strchr ("*+-?", *at);
            at += *last;
            count += *last;
        }
    }
    return count;
}

/*  Returns the offset at which a search begins, in a text of this size. */
static size_t s_read_start (lua_State *lua, size_t size)
{
    lua_Integer start = luaL_optinteger (lua, 3, 1);
    if (start < 0)
        start += (lua_Integer) size + 1;
    return start < 1 ? 0 : MIN ((size_t) start - 1, size);
}

/*  An escape in a replacement may add no byte, so the limit of memory does not bound its time. */
static size_t s_count_escapes (lua_State *lua)
{
    size_t size = 0, count = 0;
    const char *text = lua_type (lua, 3) == LUA_TSTRING ? lua_tolstring (lua, 3, &size) : "";
    for (size_t i = 0; i + 1 < size; i++)
        count += text[i] == '%' && isdigit ((uint8_t) text[i + 1]);
    return count;
}

void sandbox_match_check (lua_State *lua, match_kind_t kind)
{
    size_t size;
    luaL_checklstring (lua, 1, &size);
    const char *pattern = luaL_checkstring (lua, 2);
    if (kind == MATCH_FIRST)
        size -= s_read_start (lua, size);
    bool anchored = kind != MATCH_EACH && *pattern == '^', last;
    size_t repeats = s_count_repeats (pattern + anchored, &last);
    size_t choices = MAX (repeats - last + !anchored, (size_t) last);
    double steps = (double) strlen (pattern);
    for (size_t i = 1; i <= choices && steps < STEPS_MAX; i++)
        steps *= (double) (size + i) / (double) i;
    if (kind == MATCH_REPLACE)
        steps += (double) s_count_escapes (lua) * (double) (size + 1);
    if (steps >= STEPS_MAX || repeats > REPEATS_MAX)
        sandbox_refuse (lua,
                        "a pattern could take too long on a text of %zu bytes; use fewer repeats, "
                        "begin it with ^, or search for a plain text",
                        size);
}

bool sandbox_match_is_plain (lua_State *lua)
{
    luaL_checkstring (lua, 1);
    return !strpbrk (luaL_checkstring (lua, 2), SPECIAL_BYTES) || lua_toboolean (lua, 4);
}

int sandbox_match_find_plain (lua_State *lua)
{
    size_t size, wanted_size;
    const char *text = lua_tolstring (lua, 1, &size),
               *wanted = lua_tolstring (lua, 2, &wanted_size);
    size_t start = s_read_start (lua, size);
    const char *found = memmem (text + start, size - start, wanted, wanted_size);
    if (!found) {
        lua_pushnil (lua);
        return 1;
    }
    lua_pushinteger (lua, found - text + 1);
    lua_pushinteger (lua, found - text + (lua_Integer) wanted_size);
    return 2;
}
