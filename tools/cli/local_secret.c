/*  local_secret.c - see local_secret.h. */
#include "local_secret.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "command.h"

/*  The places of a node's secret, in the order of the search. Each path is the variable's value
 *  followed by `rest`. If the first variable is set, no other place is tried. */
static const struct {
    const char *variable, *rest;
} s_places[] = {
    {"CARTWHEELD_SECURITY_SECRET", ""},
    {"CARTWHEELD_NODE_DATA", "/config/" SECRET_FILE},
    {"XDG_DATA_HOME", "/cartwheel/" SECRET_FILE},
    {"HOME", "/.local/share/cartwheel/" SECRET_FILE},
    {NULL, "/etc/cartwheel/" SECRET_FILE},
    {NULL, "/var/lib/cartwheel/node/config/" SECRET_FILE},
};

int local_secret_find (secrets_t *secrets, bool files)
{
    char why[LIMIT_SENTENCE_BYTES], path[LIMIT_PATH_BYTES];
    const char *given = getenv (SECRET_VARIABLE);
    memset (secrets, 0, sizeof *secrets);
    if (given && strcmp (given, "open") == 0)
        return 0;
    int rc = credentials_load_secrets (NULL, secrets, why);
    size_t count = getenv (s_places[0].variable) ? 1 : sizeof s_places / sizeof *s_places;
    for (size_t i = 0; files && rc == 0 && secrets->current.kind == SECRET_NONE && i < count; i++) {
        const char *start = s_places[i].variable ? getenv (s_places[i].variable) : "";
        snprintf (path, sizeof path, "%s%s", start ? start : "", s_places[i].rest);
        if (start && access (path, R_OK) == 0)
            rc = credentials_load_secrets (path, secrets, why);
    }
    if (rc != 0)
        command_say ("%s", why);
    return rc;
}

uint16_t local_secret_spare (void)
{
    char *end = NULL;
    const char *given = getenv ("CARTWHEELD_SECURITY_SPARE");
    if (!given || !*given)
        return SECRET_SPARE;
    unsigned long ports = strtoul (given, &end, 10);
    if (!*end && ports > 0 && ports <= UINT16_MAX)
        return (uint16_t) ports;
    command_say ("CARTWHEELD_SECURITY_SPARE: a number of ports is needed, such as 50");
    return 0;
}
