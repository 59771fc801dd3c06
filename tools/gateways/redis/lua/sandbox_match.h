/*  sandbox_match.h - bounds the time of Lua's string patterns, before a search begins.
 *
 *  Lua's matcher backtracks, and cannot be interrupted. Take a text of n bytes and a pattern of m
 *  bytes with k *repeats*: `*`, `+`, `-`, `?`, `%b` and back references. The matcher may try each
 *  way to choose a start and k lengths, which are C(n + k + 1, k + 1) ways of up to m steps. With
 *  `^` there is only one start. A repeat at the pattern's end never gives anything back.
 *
 *  A repeat is *bounded* if `$` follows it, or a byte that it cannot match, as in `%d+:`. Only one
 *  of its lengths leads on. So all bounded repeats together cost one pass, and count as one repeat.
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

/*  Call it once for a state, with the table of the guarded string functions on top of the stack. */
void sandbox_match_open (lua_State *lua);
/*  Refuses the run if the search could take too long. */
void sandbox_match_check (lua_State *lua, match_kind_t kind);
/*  Returns whether a `find` looks for a plain text. */
bool sandbox_match_is_plain (lua_State *lua);
/*  Serves such a `find`. Lua's own takes quadratic time. */
int sandbox_match_find_plain (lua_State *lua);

#endif
