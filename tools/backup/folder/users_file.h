/*  users_file.h - the users of a cluster, as a file in the folder of its backup.
 *
 *  The file has the rows of core/user_table.h: public keys, rights and removals, each signed under
 *  the cluster's secret. It has no token and no secret, and rows are void under another secret.
 *
 *  Its name is users-CLUSTER-TIME, and it never changes. It has the line USERS_FILE_HEAD, the rows
 *  as the action `export` of the op `user` returns them, and a hash of both in 8 bytes.
 *
 *  A function that fails returns -1, and leaves a sentence in `why` (LIMIT_SENTENCE_BYTES).
 */
#ifndef CARTWHEEL_USERS_FILE_H
#define CARTWHEEL_USERS_FILE_H

#include "core/user_table.h"

#define USERS_FILE_HEAD "cartwheel users 1\n"

/*  The users that a folder has for one cluster. Zeroed: none. */
typedef struct {
    user_table_t table;
    char *path; /* of that cluster's newest file, even if it is damaged; NULL: there is none */
    uint64_t time_ms; /* in its name */
} users_file_t;

void users_file_clear (users_file_t *self);

/*  Reads the newest file of the cluster. With `all_removals`, it adds the removals in the newest
 *  file of each other cluster, which may have been restored from this one. The caller clears `self`
 *  even on failure. */
int users_file_load (users_file_t *self, const char *folder, const char *cluster_id,
                     bool all_removals, char *why);
/*  Makes sure that the folder has these encoded rows, and all removals that `self` has. If `self`
 *  differs or its file is damaged, a new file replaces that one. */
int users_file_save (users_file_t *self, const char *folder, const char *cluster_id, bytes_t rows,
                     uint64_t now_ms, char *why);
/*  Reads all files of users in the folder. Prints and counts those that are damaged. */
size_t users_file_verify (const char *folder);

#endif
