/*  identity_row.h - the node's identity as a row of STORE_MEMBERS.
 *
 *  Releases before 0.5.0 check no format of a folder. But they refuse one with another name than
 *  the configured one, and quote it. So in a *guarded* row the name ends with the reason.
 */
#ifndef CARTWHEEL_IDENTITY_ROW_H
#define CARTWHEEL_IDENTITY_ROW_H

#include "messages/codec.h"

/*  As codec_encode and codec_decode. A decoded identity has no guard. */
int identity_row_encode (const identity_t *identity, bool guarded, buffer_t *buffer);
int identity_row_decode (bytes_t row, identity_t *identity, const char **why);

#endif
