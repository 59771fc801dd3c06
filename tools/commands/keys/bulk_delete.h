/*  bulk_delete.h - deletes many keys concurrently: reads each, and deletes exactly the versions
 *  read. */
#ifndef CARTWHEEL_BULK_DELETE_H
#define CARTWHEEL_BULK_DELETE_H

#include "tools/cli/command.h"

/*  Deletes the keys, and shows progress. A missing key is no error. Returns COMMAND_DONE, or prints
 *  the error and the number of keys deleted. 
 *  `deleted` receives the number of keys that were still there. */
command_exit_t bulk_delete_keys (const options_t *options, const bytes_t *keys, size_t count,
                                 size_t *deleted);

#endif
