/*  secure_folder.h - what a data folder remembers of its security, and which starts that forbids.
 *
 *  The store has a row for each stage of a secret (core/secret_change.h), but a salvage may lose
 *  it. So the file `secured` has a copy of the rows from the switch on. It stays when a store is
 *  moved aside, and a backup has it too. Either copy is enough. A file that cannot be read still
 *  says that the folder is secure. A file without rows says that certificates were needed.
 *
 *  Each `stored` has the store's rows of users, or none if the store cannot be read.
 */
#ifndef CARTWHEEL_SECURE_FOLDER_H
#define CARTWHEEL_SECURE_FOLDER_H

#include "config.h"
#include "core/user_table.h"
#include "actors/runtime/system/log.h"
#include "messages/credentials.h"

/*  Appends the file's rows to `stored`. Returns true if the file exists. */
bool secure_folder_read (const char *folder, user_row_list_t *stored);
/*  Returns the name by which the rows know these credentials. The caller clears it. */
bytes_t secure_folder_name (const secret_line_t *line);

/*  Works like credentials_find_secrets with the configured file. But if `secret finish` has ended
 *  the variable's secret in this folder, the file wins. */
int secure_folder_find_secrets (const config_t *config, secrets_t *secrets, char *why);

/*  Appends the file's rows to `stored`. Returns 0 if the node may run with these secrets. Returns
 *  -1 with a sentence in `why` (LIMIT_SENTENCE_BYTES) if it would serve a secure folder openly or
 *  without its named secret, or accept credentials that a change of the secret has ended. */
int secure_folder_check (const config_t *config, const secrets_t *secrets, user_row_list_t *stored,
                         char *why);

/*  These two write the file, and return when it is on disk. They only log a failure, because the
 *  store has the rows too. The first precedes a start or a salvage, and notes what the store says.
 *  With `incomplete`, the store may lack its row, so a configured secret counts too. The second
 *  notes the keyring's stage. */
void secure_folder_keep (const config_t *config, const user_row_list_t *stored, bool incomplete,
                         const log_t *log);
void secure_folder_follow (const keyring_t *keyring, const log_t *log);
/*  Removes the file with a warning, after the check has allowed an open start. */
void secure_folder_forget (const char *folder, const log_t *log);

#endif
