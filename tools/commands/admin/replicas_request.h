/*  replicas_request.h - the number of replicas that `replicas` and `plan replicas` ask for. */
#ifndef CARTWHEEL_REPLICAS_REQUEST_H
#define CARTWHEEL_REPLICAS_REQUEST_H

#include "messages/request.h"
#include "tools/cli/command.h"

/*  Sets the request's fields from the command's words, which it borrows: N, or REGION=N for some
 *  regions. Returns NULL, or a usage error. Call request_clear in both cases. */
const char *replicas_request_parse (request_t *self, const char *const *words, size_t count);

/*  Works like replicas_request_parse, on the command's arguments from `first` on, and on
 *  --deciding. */
const char *replicas_request_read (request_t *self, const options_t *options, size_t first);
/*  Returns only the usage error of replicas_request_read, or NULL. */
const char *replicas_request_check (const options_t *options, size_t first);

/*  Returns CW_OK if the request may be sent: as the op `replicas` if `acts`, else as `plan`.
 *  Otherwise cw_error says why, for example that a region is unreachable. Such a region may
 *  have accepted a conflicting change, so it can only be emptied. */
cw_status_t replicas_request_admit (cw_client_t *client, const request_t *self, bool acts);

/*  Whether the node of that status aims at what the request asks for. */
bool replicas_request_holds (const request_t *self, const status_reply_t *status);

#endif
