/*  redis_server.h - the process of `cartwheel redis`: its address, its loop, start and stop. */
#ifndef CARTWHEEL_REDIS_SERVER_H
#define CARTWHEEL_REDIS_SERVER_H

#include "tools/cli/command.h"

/*  Serves until SIGINT or SIGTERM, and then answers the commands that have started. */
command_exit_t redis_server_run (const options_t *options);

#endif
