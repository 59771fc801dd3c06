/*  sandbox_match.h - bounds the time of Lua's string patterns, before a search begins.
 *
 *  Lua's matcher backtracks, and cannot be interrupted. So each search first has a *trial*, which
 *  tries the same ways in the same order, counts its steps, and checks the script's time. If the
 *  trial ends, Lua's own function finds the result in about as many steps. The trial also ends
 *  where Lua raises the error of a malformed pattern.
 *
 *  The functions read the arguments of `string.find` and its kin from the stack.
 */
#ifndef CARTWHEEL_SANDBOX_MATCH_H
#define CARTWHEEL_SANDBOX_MATCH_H

#include "sandbox.h"

typedef enum {
    MATCH_FIRST,   /* find and match */
    MATCH_EACH,    /* gmatch */
    MATCH_REPLACE, /* gsub */
} match_kind_t;

/*  Refuses the run if the search takes too long. */
void sandbox_match_check (lua_State *lua, match_kind_t kind);
/*  Returns whether a `find` looks for a plain text. */
bool sandbox_match_is_plain (lua_State *lua);
/*  Serves such a `find`. Lua's own takes quadratic time. */
int sandbox_match_find_plain (lua_State *lua);

#endif
