/*  member_query.h - asks a member for its `status`, before this node has started.
 *
 *  A name may have several addresses, and with CURVE the member may have any key of security/nodes.
 *  So the request goes out with each pair of them, and the first good reply counts.
 */
#ifndef CARTWHEEL_MEMBER_QUERY_H
#define CARTWHEEL_MEMBER_QUERY_H

#include "actors/runtime/config/config.h"
#include "messages/endpoint.h"

typedef enum {
    MEMBER_QUERY_ANSWERED, /* by a node that is in a cluster */
    MEMBER_QUERY_SILENT,   /* `why` says what happened instead */
    MEMBER_QUERY_FAILED,   /* another try cannot help; `why` says what to do */
    MEMBER_QUERY_STOPPED   /* SIGINT or SIGTERM came */
} member_query_t;

/*  Tries for a few seconds. `signals` is a signalfd, or -1. After an answer, the caller clears
 *  `status`. `why` has LIMIT_SENTENCE_BYTES. */
member_query_t member_query (const config_t *config, const endpoint_t *host, int signals,
                             status_reply_t *status, char *why);

#endif
