/*  backup_users.h - saves the users of a secure cluster in its backup, and restores them.
 *
 *  Users have no moments. A restore takes the newest state that the folder has, because an earlier
 *  one would revive removed tokens, and lack those that the applications use now.
 *
 *  Only operators may see users. With other credentials, both sides say that they leave them out.
 */
#ifndef CARTWHEEL_BACKUP_USERS_H
#define CARTWHEEL_BACKUP_USERS_H

#include <jansson.h>

#include "store/folder_pin.h"
#include "tools/cli/command.h"
#include "users_file.h"

/*  The follower's state. It is zeroed at first. */
typedef struct {
    users_file_t file;
    bool loaded;
    uint64_t ask_ms; /* After a refusal, the next question waits for this time of a steady clock. */
    bool failure_logged; /* The log has said that the users are not saved. */
} backup_users_t;

void backup_users_clear (backup_users_t *self);
/*  Saves the users if they have changed. It logs a failure, which does not stop the backup. */
void backup_users_save (backup_users_t *self, cw_client_t *client, const folder_pin_t *folder,
                        const char *cluster_id, uint64_t now_ms);

/*  Restores the users that the folder has for the cluster with this id, or only counts them if
 *  `dry`. It prints the outcome, and adds it to the report. */
command_exit_t backup_users_restore (const options_t *options, cw_client_t *client,
                                     const char *folder, const char *cluster_id, bool dry,
                                     json_t *report);

#endif
