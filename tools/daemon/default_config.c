/*  default_config.c - see default_config.h. */
#include "default_config.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "actors/runtime/config/certificate_files.h"
#include "actors/runtime/system/host.h"
#include "actors/runtime/config/preflight.h"
#include "store/bdb/log/control_file.h"
#include "store/folder.h"
#include "tools/common/atomic_file.h"

/*  In a subfolder, because a node moves the files of its data folder aside when it renews them. */
#define FILE_IN_DATA "/config/node.cfg"
constexpr uint64_t PATH_BYTES = 2 * LIMIT_PATH_BYTES;
/*  Those of config/cartwheel.service.in, as the package installs it. */
#define SERVICE_DATA "/var/lib/cartwheel/node"
#define SERVICE_OPTIONS "/etc/cartwheel/node.env"

#define FIRST_LINE "#   `cartwheeld` without --config runs this node. Edit this file as you like;\n"

/*  Uses the names and ports of config/node.cfg, so that a copy of that file opens the same data. */
static const char s_text[] = FIRST_LINE
    "#   cartwheel.cfg(5) explains these settings and all others.\n"
    "\n"
    "node\n"
    "    name = node1\n"
    "    data = node1                    # a folder beside this file\n"
    "\n"
    "listen\n"
    "    client = tcp://127.0.0.1:7101\n"
    "    peer = tcp://127.0.0.1:7102\n"
    "    gossip = tcp://127.0.0.1:7103\n"
    "    monitor = tcp://127.0.0.1:7104\n"
    "\n"
    "cluster\n"
    "    name = demo\n"
    "    n = 1                           # replicas of each key, when the cluster is founded\n"
    "    r = 1\n"
    "    w = 1\n";

/*  Finds the user's data folder. Returns false if the environment names none. */
static bool s_find_folder (char folder[LIMIT_PATH_BYTES])
{
    const char *data = getenv ("XDG_DATA_HOME"), *home = getenv ("HOME");
    int size = 0;
    if (data && *data == '/')
        size = snprintf (folder, LIMIT_PATH_BYTES, "%s/cartwheel", data);
    else if (home && *home == '/')
        size = snprintf (folder, LIMIT_PATH_BYTES, "%s/.local/share/cartwheel", home);
    return size > 0 && size < (int) LIMIT_PATH_BYTES;
}

/*  For a node whose node/data is overridden. A relative path starts at `home`, if there is one.
 *  Returns false if the node uses `home_file`, as for folders of releases before 0.5.0. */
static bool s_open_in_data (config_draft_t *draft, const char *home, const char *home_file,
                            bool hosts)
{
    char data[PATH_BYTES], text[PATH_BYTES + sizeof FILE_IN_DATA], current[LIMIT_PATH_BYTES];
    const char *origin, *given = config_draft_given (draft, "node/data", &origin);
    const char *base = home ? home : getcwd (current, sizeof current);
    bool relative = *given != '/' && base;
    snprintf (data, sizeof data, "%s%s%s", relative ? base : "", relative ? "/" : "", given);
    snprintf (text, sizeof text, "%s" FILE_IN_DATA, data);
    if (access (text, F_OK) != 0 && home && access (home_file, F_OK) == 0 &&
        (!hosts || control_file_exists (data)))
        return false;
    config_draft_open (draft, text, s_text);
    if (draft->fresh)
        config_draft_set (draft, "node/data", "..", NULL);
    snprintf (text, sizeof text, "node/data=%s", data);
    config_draft_override (draft, text, origin);
    return true;
}

int default_config_open (config_draft_t *draft, bool hosts, char *why)
{
    char folder[LIMIT_PATH_BYTES] = "", file[PATH_BYTES];
    const char *home = s_find_folder (folder) ? folder : NULL;
    const char *data = config_draft_given (draft, "node/data", NULL);
    snprintf (file, sizeof file, "%s/node1.cfg", folder);
    if (data && *data && s_open_in_data (draft, home, file, hosts))
        return 0;
    if (!home) {
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "HOME is not set; name a data directory with --set node/data=DIRECTORY, or use "
                  "--config FILE");
        return -1;
    }
    config_draft_open (draft, file, s_text);
    draft->temporary = data != NULL;
    return 0;
}

bool default_config_wrote (const config_draft_t *draft)
{
    return draft->text.size > 0 && config_draft_has_comment (draft, FIRST_LINE);
}

bool default_config_misses_service (const config_draft_t *draft, recovery_t option, char *why)
{
    static const char *const steps[] = {
        [RECOVERY_EXPORT] = "stop it, and add `--set node/data=" SERVICE_DATA "` to this command",
        [RECOVERY_SALVAGE] = "stop it, and run `setpriv --reuid=cartwheel --regid=cartwheel "
                             "--init-groups cartwheeld --salvage --set node/data=" SERVICE_DATA "`",
        [RECOVERY_LOSE_DATA] = "add --lose-data to OPTIONS in " SERVICE_OPTIONS ", run `systemctl "
                               "restart cartwheel`, and take the option out again"};
    if (option == RECOVERY_NONE || !draft->fresh || config_draft_given (draft, "node/data", NULL) ||
        (access (SERVICE_DATA, F_OK) != 0 && access (SERVICE_OPTIONS, F_OK) != 0))
        return false;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "this user has no node, so nothing was done. For the node of this machine's service, "
              "%s. For another node, add --config FILE or --set node/data=DIRECTORY",
              steps[option]);
    return true;
}

bool default_config_in_use (const config_t *config, char *why)
{
    if (config->engine == ENGINE_MEMORY || !folder_locked (config->data))
        return false;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "another node is running on %.512s; stop it, or give this one its own data directory "
              "with --set node/data=DIRECTORY",
              config->data);
    return true;
}

/*  Whether the node will start without a cluster. */
static bool s_is_new (const config_t *config)
{
    load_rows_reply_t rows;
    bool is_new = preflight_rows (config->data, &rows) == 0 && rows.identity.cluster == 0;
    codec_clear (&load_rows_reply_schema, &rows);
    return is_new || config->gives_way;
}

void default_config_follow_n (config_draft_t *draft)
{
    if (!config_draft_differs (draft, "cluster/n"))
        return;
    unsigned long n = strtoul (config_draft_given (draft, "cluster/n", NULL), NULL, 10);
    if (n >= 1 && n <= LIMIT_REPLICAS) /* The loader reports any other. */
        config_draft_majorities (draft, (unsigned) n);
}

bool default_config_is_for_loopback (const config_draft_t *draft)
{
    char text[CONFIG_DRAFT_VALUE_BYTES];
    endpoint_t gossip;
    config_draft_get (draft, "listen/gossip", text);
    return !endpoint_parse (text, &gossip) && endpoint_is_loopback (&gossip);
}

void default_config_replicate (config_draft_t *draft, const config_t *config)
{
    if (!config->reachable || config->settings.n != 1 ||
        config_draft_given (draft, "cluster/n", NULL) || !s_is_new (config))
        return;
    config_draft_set (draft, "cluster/n", "3", NULL);
    config_draft_majorities (draft, 3);
}

static void s_keep (config_draft_t *draft, const char *const *names)
{
    for (; *names; names++)
        if (config_draft_differs (draft, *names))
            config_draft_set (draft, *names, config_draft_given (draft, *names, NULL), NULL);
}

void default_config_remember (config_draft_t *draft, const config_t *config, bool hosts)
{
    static const char *const permanent[] = {
        "node/name",       "node/region", "cluster/name", "cluster/partitions", "cluster/n",
        "conflict/policy", NULL};
    static const char *const curve[] = {"security/curve",     "security/certificate",
                                        "security/nodes",     "security/clients",
                                        "security/operators", NULL};
    bool differs = false;
    for (const char *const *name = permanent; *name; name++)
        differs = differs || config_draft_differs (draft, *name);
    if (differs && (draft->fresh || s_is_new (config)))
        s_keep (draft, permanent);
    else if (config_draft_differs (draft, "cluster/n"))
        draft->temporary = true; /* the file's r and w belong to its own n */
    if (config->curve && (hosts || config->reachable))
        s_keep (draft, curve);
    s_keep (draft, (const char *const[]){"security/secret", NULL});
}

int default_config_save (const config_draft_t *draft, const config_t *config, char *why)
{
    atomic_file_t output;
    certificate_t own;
    secrets_t secrets;
    char path[PATH_BYTES];
    if (draft->temporary || !(draft->fresh || draft->changed))
        return 0;
    if (default_config_in_use (config, why) || config_find_secrets (config, &secrets, why) != 0 ||
        (config->curve && !config->secured && certificate_files_own (config, &own, why) != 0))
        return -1;
    snprintf (path, sizeof path, "%s", draft->file);
    /* The data folder comes first if the file is in it: as a parent, others could read it. */
    bool inside = config_draft_given (draft, "node/data", NULL) != NULL;
    const char *folder =
        inside && host_make_folder (config->data) != 0 ? config->data : dirname (path);
    if (host_make_folder (folder) != 0) {
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "the directory %.300s cannot be created: %s; name another with --set "
                  "node/data=DIRECTORY",
                  folder, folder_strerror (folder, errno));
        return -1;
    }
    if (atomic_file_open (&output, draft->file, ATOMIC_FILE_PUBLIC, why) != 0)
        return -1;
    fwrite (draft->text.data, 1, draft->text.size, output.file);
    int result = atomic_file_commit (&output, "", draft->fresh, why);
    atomic_file_discard (&output);
    return result;
}
