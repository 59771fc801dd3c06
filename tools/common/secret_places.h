/*  secret_places.h - the files in which the command looks for the secret of a local node. */
#ifndef CARTWHEEL_SECRET_PLACES_H
#define CARTWHEEL_SECRET_PLACES_H

#include <stddef.h>

#include "messages/limits.h"

/*  If this variable is set, it names the only place. */
#define SECRET_FILE_VARIABLE "CARTWHEELD_SECURITY_SECRET"
#define SECRET_PLACES_COUNT 6u

typedef struct {
    char paths[SECRET_PLACES_COUNT][LIMIT_PATH_BYTES]; /* They need not exist. */
    size_t count;
} secret_places_t;

/*  Returns the places for this process's environment, in the order of the search. */
secret_places_t secret_places (void);
/*  Returns true if the search finds this file first, also in a terminal that lacks the variables
 *  CARTWHEELD_*. `path` is a result of realpath. */
bool secret_places_begin_with (const char *path);

#endif
