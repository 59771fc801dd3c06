/*  sandbox_match.c - see sandbox_match.h. In Lua 5.1, a pattern ends at its first zero byte. */
#include "sandbox_match.h"

#include <ctype.h>
#include <sys/param.h>

#define STEPS_MAX 1e7    /* They take about SANDBOX_CPU_MS. */
#define REPEATS_MAX 200u /* The matcher recurses for each, and has no limit of its own. */
#define SPECIAL_BYTES "^$*+?.([%-"
#define MATCHER "matcher" /* The registry has the unguarded `string.match` under this name. */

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

/*  Asks Lua's own matcher whether the class matches the byte. */
static bool s_class_has (lua_State *lua, bytes_t class, char byte)
{
    lua_getfield (lua, LUA_REGISTRYINDEX, MATCHER);
    lua_pushlstring (lua, &byte, 1);
    lua_pushliteral (lua, "("); /* In a capture, neither ^ nor $ is an anchor. */
    lua_pushlstring (lua, (const char *) class.data, class.size);
    lua_pushliteral (lua, ")");
    lua_concat (lua, 3);
    lua_call (lua, 2, 1);
    bool has = lua_toboolean (lua, -1);
    lua_pop (lua, 1);
    return has;
}

/*  Returns whether the rest of a pattern, from `at` on, bounds a repeat of this class. */
static bool s_bounds (lua_State *lua, bytes_t class, const char *at)
{
    at += strspn (at, "()");
    if (!strcmp (at, "$"))
        return true;
    bool escaped = *at == '%';
    at += escaped;
    bool literal = *at && (escaped ? ispunct ((uint8_t) *at) : !strchr (".[", *at));
    return literal && !(at[1] && strchr ("*-?", at[1])) && !s_class_has (lua, class, *at);
}

typedef struct {
    size_t all, bounded;
    bool last; /* The pattern ends with one that cannot fail after its first byte. */
} repeats_t;

/*  It looks for bounded repeats only if `closely`, because that costs a match for each. */
static repeats_t s_count_repeats (lua_State *lua, const char *at, bool closely)
{
    repeats_t repeats = {0};
    while (*at) {
        if (*at == '(' || *at == ')') {
            at++;
            continue;
        }
        repeats.last = false;
        if (*at == '%' && at[1] == 'f')
            at = s_skip_class (at + 2);
        else if (*at == '%' && (at[1] == 'b' || isdigit ((uint8_t) at[1]))) {
            at += strnlen (at, at[1] == 'b' ? 4 : 2);
            repeats.all++;
        } else {
            bytes_t class = bytes_view (at, (size_t) (s_skip_class (at) - at));
            at += class.size;
            repeats.last = *at && strchr ("*+-?", *at);
            at += repeats.last;
            repeats.all += repeats.last;
            repeats.bounded += repeats.last && closely && s_bounds (lua, class, at);
        }
    }
    return repeats;
}

/*  Returns the number of ways to match a text of this size, or any number above STEPS_MAX. */
static double s_count_ways (repeats_t repeats, bool anchored, size_t size)
{
    size_t spared = repeats.last + MAX (repeats.bounded, 1) - 1;
    size_t choices = MAX (repeats.all - spared + !anchored, (size_t) repeats.last);
    double ways = 1;
    for (size_t i = 1; i <= choices && ways < STEPS_MAX; i++)
        ways *= (double) (size + i) / (double) i;
    return ways;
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

void sandbox_match_open (lua_State *lua)
{
    lua_getfield (lua, -1, "match");
    lua_getupvalue (lua, -1, 1);
    lua_setfield (lua, LUA_REGISTRYINDEX, MATCHER);
    lua_pop (lua, 1);
}

void sandbox_match_check (lua_State *lua, match_kind_t kind)
{
    size_t size;
    luaL_checklstring (lua, 1, &size);
    const char *pattern = luaL_checkstring (lua, 2);
    if (kind == MATCH_FIRST)
        size -= s_read_start (lua, size);
    bool anchored = kind != MATCH_EACH && *pattern == '^';
    double length = (double) strlen (pattern), room = STEPS_MAX;
    if (kind == MATCH_REPLACE)
        room -= (double) s_count_escapes (lua) * (double) (size + 1);
    repeats_t repeats = s_count_repeats (lua, pattern + anchored, false);
    if (repeats.all <= REPEATS_MAX && length * s_count_ways (repeats, anchored, size) >= room)
        repeats = s_count_repeats (lua, pattern + anchored, true);
    if (repeats.all > REPEATS_MAX || length * s_count_ways (repeats, anchored, size) >= room)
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
