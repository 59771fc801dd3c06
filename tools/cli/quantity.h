/*  quantity.h - the times and amounts of the commands that write keys. */
#ifndef CARTWHEEL_QUANTITY_H
#define CARTWHEEL_QUANTITY_H

#include "command.h"

#define QUANTITY_TTL "a time from 1 second to ten years, such as 1800, 30m, 12h or 7d"

/*  Returns the time to live of the text in seconds; 0 if the text is NULL or invalid. */
uint32_t quantity_ttl (const char *text);
/*  The usage error of an invalid --ttl, or NULL. */
const char *quantity_check_ttl (const options_t *options);

/*  Returns 0, or prints the error and returns -1. */
int quantity_amount (const char *text, int64_t *amount);

#endif
