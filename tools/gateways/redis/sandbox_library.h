/*  sandbox_library.h - the parts of Lua's library that a script gets.
 *
 *  The sandbox cannot interrupt a function in C. So one that may run long is left out, or has a
 *  *guard*, which checks its arguments first.
 */
#ifndef CARTWHEEL_SANDBOX_LIBRARY_H
#define CARTWHEEL_SANDBOX_LIBRARY_H

#include "sandbox.h"

/*  Replaces the global variables with those of a script. */
int sandbox_library_open (lua_State *lua);

#endif
