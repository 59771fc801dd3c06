/*  certificate_files.h - reads the files that `security` in the configuration names: this node's
 *  certificate, and the folders with the certificates that may connect.
 */
#ifndef CARTWHEEL_CERTIFICATE_FILES_H
#define CARTWHEEL_CERTIFICATE_FILES_H

#include "messages/credentials.h"
#include "config.h"

/*  Returns true if the node uses certificate files. A secret replaces them after its change. */
bool certificate_files_are_used (const config_t *config, const secrets_t *secrets);

/*  Reads this node's certificate with its secret key, from FILE_secret or else from FILE. Only the
 *  owner may have access to that file. 0, or -1 with a sentence in `why` (LIMIT_SENTENCE_BYTES). */
int certificate_files_own (const config_t *config, certificate_t *own, char *why);

/*  Reads the three folders into a new `allowed_keys`. `known` is the previous one, or NULL. A
 *  missing folder counts as empty if `known` has no certificate from it. A file that is no
 *  certificate is skipped. In both cases `why` has a warning; otherwise it is empty. If a folder
 *  cannot be read, the result is NULL, with a sentence in `why`. */
message_t *certificate_files_allowed_keys (const config_t *config, const message_t *known,
                                           char *why);

#endif
