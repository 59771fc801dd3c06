/*  plan_region.h - `cartwheel plan lose|cut --region`. */
#ifndef CARTWHEEL_PLAN_REGION_H
#define CARTWHEEL_PLAN_REGION_H

#include "tools/cli/command.h"

/*  Asks for the plan in which the regions' members are lost, and the named nodes too. */
cw_status_t plan_region_lose (const options_t *options, cw_client_t *client, cw_reply_t *reply);

/*  Prints which regions would serve if the named ones had no link to any other. A cut moves no
 *  slot, so the members' present status decides. */
command_exit_t plan_region_cut (const options_t *options, cw_client_t *client);

#endif
