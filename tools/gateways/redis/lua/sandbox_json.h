/*  sandbox_json.h - the guards of `cjson.encode` and `cjson.decode`.
 *
 *  CJSON runs without the sandbox's hook, and its buffers bypass the allocator. So a text is
 *  limited in either direction, and a value is measured before it is encoded: one table may be in
 *  it many times.
 */
#ifndef CARTWHEEL_SANDBOX_JSON_H
#define CARTWHEEL_SANDBOX_JSON_H

#include "sandbox.h"

#define SANDBOX_JSON_BYTES (256u << 10)

/*  Each has the function of CJSON as its upvalue. */
int sandbox_json_encode (lua_State *lua);
int sandbox_json_decode (lua_State *lua);

#endif
