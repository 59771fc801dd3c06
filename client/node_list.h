/*  node_list.h - nodes as users write them: HOST[:PORT], with or without tcp://; pure.
 *
 *  Blanks or commas separate the nodes of a list. The command and all clients read this form.
 */
#ifndef CARTWHEEL_CLIENT_NODE_LIST_H
#define CARTWHEEL_CLIENT_NODE_LIST_H

#include "messages/endpoint.h"

#define NODE_LIST_PORT 7101u /* the default port for clients */
#define NODE_LIST_SEPARATORS " \t\n,"

/*  Reads one node, by name or address. An IPv6 address needs brackets only before a port. */
bool node_list_parse_one (const char *text, endpoint_t *endpoint);
/*  Returns the list as whole endpoints with one space between them. A word that is no node stays as
 *  it is. The caller frees the result. */
char *node_list_complete (const char *list);
/*  Returns true if such a completed list has the endpoint. */
bool node_list_has (const char *list, const char *endpoint);

#endif
