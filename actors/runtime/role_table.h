/*  role_table.h - the roles of a node and their sockets, a row each, in the order of their
 *  start. */
#ifndef CARTWHEEL_ROLE_TABLE_H
#define CARTWHEEL_ROLE_TABLE_H

#include "core/role.h"

typedef enum {
    LISTEN_NOWHERE,
    LISTEN_CLIENT,
    LISTEN_PEER,
    LISTEN_GOSSIP,
    LISTEN_MONITOR
} listen_id_t;

typedef struct {
    const role_t *role;
    listen_id_t clients; /* the ROUTER for clients */
    listen_id_t peers;   /* the ROUTER for other nodes */
    bool store;          /* gets the store: one thread reads and writes, two beside it flush */
    bool eager; /* connects to each member in advance: its first request should not be lost */
    uint32_t stop_timeout_ms; /* for work in progress when the node stops */
} role_table_row_t;

/*  A role comes after those it sends to when it starts, and stops before them. */
extern const role_table_row_t roles_rows[];
extern const size_t roles_count;
#define ROLE_TABLE_MAX ROLE_COUNT

#endif
