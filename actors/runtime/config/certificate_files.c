/*  certificate_files.c - see certificate_files.h. */
#include "certificate_files.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/key_list.h"
#include "messages/memory.h"

#define SECRET "_secret" /* CZMQ's suffix for the file with the secret key */

int certificate_files_own (const config_t *config, certificate_t *own, char *why)
{
    char path[LIMIT_PATH_BYTES + sizeof SECRET];
    bool shared = false;
    snprintf (path, sizeof path, "%s" SECRET, config->certificate);
    int rc = certificate_load (path, own, &shared);
    if (rc != 0 && errno == ENOENT) {
        snprintf (path, sizeof path, "%s", config->certificate);
        rc = certificate_load (path, own, &shared);
    }
    if (rc != 0)
        snprintf (why, LIMIT_SENTENCE_BYTES, "security/certificate: cannot read %.512s: %s; %s",
                  path, errno == EINVAL ? "it is not a certificate" : strerror (errno),
                  errno == EACCES ? "it has to belong to the user that the node runs as"
                                  : "`cartwheel keygen NAME` makes NAME.cert and NAME.cert_secret; "
                                    "keep them in one directory");
    else if (!own->has_secret_key)
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "security/certificate: %.512s has no secret key, and there is no file of this "
                  "name with " SECRET
                  " appended; keep both files of `cartwheel keygen` in one directory",
                  path);
    else if (shared)
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "security/certificate: others may read the secret key in %.512s; chmod 600 that "
                  "file, and if somebody may have read it, make a new certificate",
                  path);
    return rc == 0 && own->has_secret_key && !shared ? 0 : -1;
}

/* ---- folders ---- */

static bool s_counts (const char *name)
{
    size_t size = strlen (name), ending = strlen (SECRET);
    return name[0] != '.' && (size < ending || strcmp (name + size - ending, SECRET) != 0);
}

/*  Adds the key of a certificate in the folder. */
static void s_add (const char *folder, const char *name, const char *setting,
                   public_key_list_t *keys, char *why)
{
    char path[LIMIT_PATH_BYTES + NAME_MAX + 2], key[CERTIFICATE_KEY_CHARS + 1];
    certificate_t certificate;
    bool shared;
    size_t length = strlen (folder);
    snprintf (path, sizeof path, "%s%s%s", folder,
              length > 0 && folder[length - 1] == '/' ? "" : "/", name);
    if (certificate_load (path, &certificate, &shared) != 0) {
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "%s: %.512s is ignored: %s; this directory is for public certificates, as "
                  "`cartwheel keygen` makes them",
                  setting, path, errno == EINVAL ? "it is not a certificate" : strerror (errno));
        return;
    }
    certificate_encode (certificate.public_key, key);
    keys->items = memory_grow (keys->items, keys->count, sizeof *keys->items);
    keys->items[keys->count++].key = bytes_copy (key, CERTIFICATE_KEY_CHARS);
}

/*  0, or -1 with a sentence if the folder cannot be read. A missing folder counts as empty, unless
 *  `known` has certificates from it. It may then be missing only briefly, and an empty list would
 *  refuse all connections. */
static int s_folder (const char *folder, const char *setting, const public_key_list_t *known,
                     public_key_list_t *keys, char *why)
{
    DIR *listing = opendir (folder);
    if (!listing) {
        bool empty = errno == ENOENT && known->count == 0;
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "%s: cannot read %.512s: %s; create this directory, and put the public "
                  "certificates that may connect into it",
                  setting, folder, strerror (errno));
        return empty ? 0 : -1;
    }
    const struct dirent *entry;
    while ((entry = readdir (listing)) && keys->count < LIMIT_ALLOWED_KEYS_COUNT)
        if (s_counts (entry->d_name))
            s_add (folder, entry->d_name, setting, keys, why);
    closedir (listing);
    if (keys->count > 0)
        qsort (keys->items, keys->count, sizeof *keys->items, key_list_order);
    return 0;
}

/*  All shards of a node have its certificate, and must accept each other. */
static void s_add_own (const config_t *config, public_key_list_t *keys)
{
    char key[CERTIFICATE_KEY_CHARS + 1], why[LIMIT_SENTENCE_BYTES];
    certificate_t own;
    if (keys->count == LIMIT_ALLOWED_KEYS_COUNT || certificate_files_own (config, &own, why) != 0)
        return;
    certificate_encode (own.public_key, key);
    if (key_list_has (keys, bytes_text (key)))
        return;
    keys->items = memory_grow (keys->items, keys->count, sizeof *keys->items);
    keys->items[keys->count++].key = bytes_copy (key, CERTIFICATE_KEY_CHARS);
    qsort (keys->items, keys->count, sizeof *keys->items, key_list_order);
}

message_t *certificate_files_allowed_keys (const config_t *config, const message_t *known,
                                           char *why)
{
    message_t *message = message_new (MESSAGE_allowed_keys);
    allowed_keys_t *allowed_keys = &message->allowed_keys;
    static const allowed_keys_t nobody;
    const allowed_keys_t *old = known ? &known->allowed_keys : &nobody;
    why[0] = '\0';
    if (s_folder (config->operators, "security/operators", &old->operators,
                  &allowed_keys->operators, why) != 0 ||
        s_folder (config->clients, "security/clients", &old->clients, &allowed_keys->clients,
                  why) != 0 ||
        s_folder (config->nodes, "security/nodes", &old->nodes, &allowed_keys->nodes, why) != 0)
        message_destroy (&message);
    else if (config->settings.sharers > 0)
        s_add_own (config, &allowed_keys->nodes);
    return message;
}

bool certificate_files_are_used (const config_t *config, const secrets_t *secrets)
{
    return secrets->current.kind == SECRET_NONE ? config->curve
                                                : secrets->former.kind == SECRET_FOLDERS;
}
