/*  erase.h - deletes many keys concurrently: reads each, and deletes exactly the versions read. */
#ifndef CARTWHEEL_ERASE_H
#define CARTWHEEL_ERASE_H

#include "command.h"

/*  Deletes the keys, and shows progress. A missing key is no error. Returns COMMAND_DONE, or prints
 *  the error and the number of keys deleted. */
command_exit_t erase_keys (const options_t *options, const bytes_t *keys, size_t count);

#endif
