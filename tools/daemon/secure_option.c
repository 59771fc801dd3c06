/*  secure_option.c - see secure_option.h. */
#include "secure_option.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "actors/runtime/config/preflight.h"
#include "actors/runtime/config/secure_folder.h"
#include "core/user_table.h"
#include "messages/credentials.h"
#include "tools/common/atomic_file.h"

static bool s_may_invent (const config_t *config)
{
    const settings_t *settings = &config->settings;
    load_rows_reply_t rows;
    bool first = settings->seeds_count == 0 || strcmp (settings->seeds[0], settings->gossip) == 0;
    bool alone = preflight_rows (config->data, &rows) == 0 && rows.members.count <= 1;
    secure_folder_read (config->data, &rows.users);
    bool open = user_rows_stage (&rows.users, bytes_view (NULL, 0)) <= KEYS_OFFERED;
    codec_clear (&load_rows_reply_schema, &rows);
    return first && alone && open && !settings->join_manual;
}

/*  Reads a line without echo. Signals are unblocked meanwhile, so that Ctrl-C ends the wait. */
static const char *s_prompt (void)
{
    sigset_t none, before;
    sigemptyset (&none);
    sigprocmask (SIG_SETMASK, &none, &before);
    const char *line = getpass ("The cluster's secret (`cartwheel secret show` on a member): ");
    sigprocmask (SIG_SETMASK, &before, NULL);
    return line ? line : "";
}

int secure_option_obtain (const config_t *config, bool joins, char *why)
{
    secrets_t secrets;
    if (secure_folder_find_secrets (config, &secrets, why) != 0)
        return -1;
    if (secrets.current.kind != SECRET_NONE)
        return 0;
    if (!joins && s_may_invent (config))
        credentials_new_secret (secrets.current.text);
    else if (!isatty (STDIN_FILENO)) {
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "--secure: this node needs its cluster's secret, in " SECRET_VARIABLE
                  " or in %.512s; `cartwheel secret show` prints it on a member. If the cluster is "
                  "still open, see security.md",
                  config->secret);
        return -1;
    } else if (credentials_parse_secrets (bytes_text (s_prompt ()), "--secure", &secrets, why) != 0)
        return -1;
    return setenv (SECRET_VARIABLE, secrets.current.text, 1) == 0 ? 1 : -1;
}

static int s_save (const config_t *config, char *why)
{
    secrets_t saved, used;
    atomic_file_t output;
    if (credentials_load_secrets (config->secret, &saved, why) != 0 ||
        secure_folder_find_secrets (config, &used, why) != 0)
        return -1;
    if (strcmp (saved.current.text, used.current.text) == 0 &&
        saved.former.kind == used.former.kind)
        return 0;
    if (atomic_file_open (&output, config->secret, ATOMIC_FILE_SECRET, why) != 0)
        return -1;
    fprintf (output.file, "%s%s%s\n", used.former.text, *used.former.text ? "\n" : "",
             used.current.text);
    int result = atomic_file_commit (&output, "", saved.current.kind == SECRET_NONE, why);
    if (result != 0 && errno == EEXIST) /* another node of this folder was faster */
        result = secure_folder_find_secrets (config, &used, why);
    atomic_file_discard (&output);
    return result;
}

int secure_option_save (const config_t *config, bool obtained, char *why)
{
    int result = s_save (config, why);
    if (result == 0 && obtained)
        unsetenv (SECRET_VARIABLE);
    return result;
}
