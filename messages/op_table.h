/*  op_table.h - the fields that each op takes, for request.c. No other file includes it.
 *
 *  Fields are named by their bits: BIT in request_t, ADMIN in its record for operators' ops. The
 *  catalogue has their kinds and bounds.
 */
#ifndef CARTWHEEL_OP_TABLE_H
#define CARTWHEEL_OP_TABLE_H

#include "request.h"

#define BIT(field) CODEC_BIT (request, field)
#define ADMIN(field) CODEC_BIT (admin_request, field)
#define BASES (BIT (context) | BIT (if_unchanged))
#define ENDS (BIT (ttl) | BIT (ttl_ms) | BIT (ends))
#define FOLLOWER (ADMIN (name) | ADMIN (folder) | ADMIN (since))

typedef struct {
    uint64_t required;
    uint64_t optional;
} op_fields_t;

/*  The op's fields in request_t besides op, id and timeout, and those in admin_request_t. */
extern const op_fields_t op_table[OP_COUNT];
extern const op_fields_t op_table_admin[OP_COUNT];

#endif
