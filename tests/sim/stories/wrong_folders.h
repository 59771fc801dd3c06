/*  wrong_folders.h - after the load, machines of members run on folders that are not theirs. The
 *  real folders then return, and the checkers at rest require all data. Checkers:
 *
 *  - `last-copy`: all owners of a partition have empty folders, or have set theirs aside. None of
 *    them gets its place.
 *  - `lost-quorum`: one owner loses its disk while a second is down, and gets its place. The second
 *    then starts on an empty folder, and does not.
 *  - `stranger`: a second cluster of the name reuses a member's name and address. It stays apart.
 *  - `older-copy`: an older copy of a stopped member's folder starts at another address, and ends.
 */
#ifndef CARTWHEEL_SIM_WRONG_FOLDERS_H
#define CARTWHEEL_SIM_WRONG_FOLDERS_H

#include "simulator/sim_state.h"

/*  Calls `play` with all machines stopped, on empty folders and without seeds. Afterwards they
 *  start on their own folders. */
void wrong_folders_lend_all (sim_t *sim, void (*play) (sim_t *sim));

/*  Directs the story `wrong-folders`. */
bool wrong_folders_direct (scenario_t *plan);

#endif
