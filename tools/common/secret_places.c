/*  secret_places.c - see secret_places.h. */
#include "secret_places.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "messages/credentials.h"

/*  Each path is the variable's value followed by `rest`. */
static const struct {
    const char *variable, *rest;
} s_places[SECRET_PLACES_COUNT] = {
    {SECRET_FILE_VARIABLE, ""},
    {"CARTWHEELD_NODE_DATA", "/config/" SECRET_FILE},
    {"XDG_DATA_HOME", "/cartwheel/" SECRET_FILE},
    {"HOME", "/.local/share/cartwheel/" SECRET_FILE},
    {NULL, "/etc/cartwheel/" SECRET_FILE},
    {NULL, "/var/lib/cartwheel/node/config/" SECRET_FILE},
};
#define NODE_VARIABLES_COUNT 2u /* The first places come from a node's own variables. */

static secret_places_t s_list (size_t first, size_t end)
{
    secret_places_t places = {0};
    for (size_t i = first; i < end; i++) {
        const char *start = s_places[i].variable ? getenv (s_places[i].variable) : "";
        if (start)
            snprintf (places.paths[places.count++], LIMIT_PATH_BYTES, "%s%s", start,
                      s_places[i].rest);
    }
    return places;
}

secret_places_t secret_places (void)
{
    return s_list (0, getenv (SECRET_FILE_VARIABLE) ? 1 : SECRET_PLACES_COUNT);
}

bool secret_places_begin_with (const char *path)
{
    char found[PATH_MAX];
    const secret_places_t places = s_list (NODE_VARIABLES_COUNT, SECRET_PLACES_COUNT);
    for (size_t i = 0; i < places.count; i++)
        if (access (places.paths[i], R_OK) == 0)
            return realpath (places.paths[i], found) && strcmp (found, path) == 0;
    return false;
}
