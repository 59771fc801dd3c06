/*  catalogue_scripts.h - the records by which Redis gateways share their scripts
 *  (actors/coordinator/script_op.h). Only catalogue.h includes it, and explains the notation.
 */
/* clang-format off */
#ifndef CARTWHEEL_CATALOGUE_SCRIPTS_H
#define CARTWHEEL_CATALOGUE_SCRIPTS_H

#include <stdint.h>

typedef enum script_action : uint8_t { SCRIPT_LOAD, SCRIPT_GET, SCRIPT_FLUSH, SCRIPT_ACTION_COUNT } script_action_t;

#define FIELDS_shelve(F, L, R) /* coordinator -> any replica */                   \
    F (U64, request, 0, UINT64_MAX)                                               \
    F (ENUM (script_action), action, 0, SCRIPT_ACTION_COUNT - 1)                  \
    F (U64, user, 0, UINT64_MAX)            /* the hash of its name; 0: no token */ \
    F (BIN, digest, 0, LIMIT_SCRIPT_DIGEST_BYTES)                                 \
    F (BIN, source, 0, LIMIT_SCRIPT_BYTES)

#define FIELDS_shelve_reply(F, L, R) \
    F (U64, request, 0, UINT64_MAX)  \
    F (BOOL, found, 0, 1)            \
    F (BIN, source, 0, LIMIT_SCRIPT_BYTES)

#define FIELDS_script_reply(F, L, R) /* the reply to `script` */ \
    FIELDS_HEAD (F)                                              \
    F (BIN, value, 0, LIMIT_SCRIPT_BYTES)

#endif
