/*  sandbox_library.h - what a script gets of Lua's library, of BitOp and of CJSON.
 *
 *  The sandbox cannot interrupt a function in C. So one that may run long is left out, or has a
 *  *guard*, which checks its arguments first.
 */
#ifndef CARTWHEEL_SANDBOX_LIBRARY_H
#define CARTWHEEL_SANDBOX_LIBRARY_H

#include "sandbox.h"

/*  Pushes a table with the global variables. */
void sandbox_library_push (lua_State *lua);
/*  Pops a library, and adds its seal to the table below it. */
void sandbox_library_add (lua_State *lua, const char *name, const char *withheld);

#endif
