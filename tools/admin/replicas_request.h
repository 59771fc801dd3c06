/*  replicas_request.h - the number of replicas that `replicas` and `plan replicas` ask for. */
#ifndef CARTWHEEL_REPLICAS_REQUEST_H
#define CARTWHEEL_REPLICAS_REQUEST_H

#include "messages/request.h"
#include "tools/cli/command.h"

/*  Sets the request's fields from the command's words, which it borrows: N, or REGION=N for some
 *  regions. Returns NULL, or a usage error. Call request_clear in both cases. */
const char *replicas_request_parse (request_t *self, const char *const *words, size_t count);

/*  Only that error. */
const char *replicas_request_check (const char *const *words, size_t count);

/*  CW_OK if it may be sent as the op `replicas` (`acts`) or `plan`; else cw_error says why not. The
 *  node may be too old. A region that is away may take a rival order, of which only one would
 *  hold; such a region can only be emptied. */
cw_status_t replicas_request_admit (cw_client_t *client, const request_t *self, bool acts);

/*  Whether the node of that status aims at what the request asks for. */
bool replicas_request_holds (const request_t *self, const status_reply_t *status);

#endif
