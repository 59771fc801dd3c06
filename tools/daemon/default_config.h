/*  default_config.h - the file that `cartwheeld` keeps for itself if it gets no --config.
 *
 *  It begins as one local node with n = 1. The first start writes it, and --listen and --join edit
 *  it, so a later start needs no option. The user may edit it too.
 *
 *  Each `why` has LIMIT_SENTENCE_BYTES, and gets the cause and the remedy of a failure.
 */
#ifndef CARTWHEEL_DEFAULT_CONFIG_H
#define CARTWHEEL_DEFAULT_CONFIG_H

#include "config_draft.h"

/*  Finds the file (cartwheeld(8), FILES), and reads it if it exists. `hosts`: --listen or --join is
 *  given. Returns 0 or -1. */
int default_config_open (config_draft_t *draft, bool hosts, char *why);
/*  Returns true if the text began as that file's, wherever it is now. */
bool default_config_wrote (const config_draft_t *draft);
/*  The options that repair or read an existing node. */
typedef enum { RECOVERY_NONE, RECOVERY_EXPORT, RECOVERY_SALVAGE, RECOVERY_LOSE_DATA } recovery_t;
/*  Whether the option would meet a new node in the user's home, while this machine's service has
 *  the real one. `why` then has the steps for the service. */
bool default_config_misses_service (const config_draft_t *draft, recovery_t option, char *why);
/*  Whether another process runs on the data folder. */
bool default_config_in_use (const config_t *config, char *why);
/*  If an override changes n, gives the text the r and w that suit it. */
void default_config_follow_n (config_draft_t *draft);
/*  Returns true if the text, without its overrides, describes a node for this machine alone. */
bool default_config_is_for_loopback (const config_draft_t *draft);
/*  Call it for a text that is new, or was for loopback before --listen. Raises its n from 1 to 3 if
 *  other machines can reach the node, no override gives n, and the folder has no cluster yet. */
void default_config_replicate (config_draft_t *draft, const config_t *config);
/*  Copies overrides into the text if a start without them would fail, or would serve the network
 *  without CURVE. */
void default_config_remember (config_draft_t *draft, const config_t *config, bool hosts);
/*  Writes the file if it is new or has changed. Returns 0 or -1. */
int default_config_save (const config_draft_t *draft, const config_t *config, char *why);

#endif
