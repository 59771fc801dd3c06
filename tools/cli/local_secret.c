/*  local_secret.c - see local_secret.h. */
#include "local_secret.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "command.h"
#include "tools/common/secret_places.h"

int local_secret_find (secrets_t *secrets, bool files)
{
    char why[LIMIT_SENTENCE_BYTES];
    const char *given = getenv (SECRET_VARIABLE);
    memset (secrets, 0, sizeof *secrets);
    if (given && strcmp (given, "open") == 0)
        return 0;
    int rc = credentials_load_secrets (NULL, secrets, why);
    const secret_places_t places = files ? secret_places () : (secret_places_t){0};
    for (size_t i = 0; rc == 0 && secrets->current.kind == SECRET_NONE && i < places.count; i++)
        if (access (places.paths[i], R_OK) == 0)
            rc = credentials_load_secrets (places.paths[i], secrets, why);
    if (rc != 0)
        command_say ("%s", why);
    return rc;
}

void local_secret_say_missing (void)
{
    const secret_places_t places = secret_places ();
    buffer_t list;
    buffer_init (&list, SIZE_MAX);
    for (size_t i = 0; i < places.count; i++) {
        bool denied = access (places.paths[i], R_OK) != 0 && errno == EACCES;
        buffer_print (&list, ", %s%s", places.paths[i], denied ? " (permission denied)" : "");
    }
    command_say ("the node is secure, so this command needs the cluster's secret. Export it "
                 "as " SECRET_VARIABLE ", or name its file in " SECRET_FILE_VARIABLE
                 ". The command has looked in " SECRET_VARIABLE "%.*s",
                 (int) list.size, (const char *) list.data);
    buffer_clear (&list);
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
