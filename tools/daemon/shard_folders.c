/*  shard_folders.c - see shard_folders.h. */
#include "shard_folders.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "actors/gossip/join/identity.h"
#include "actors/replica/merkle/summary.h"
#include "actors/runtime/node.h"
#include "actors/runtime/config/preflight.h"
#include "actors/runtime/config/shard_config.h"
#include "actors/runtime/system/log.h"
#include "core/ring.h"
#include "store/bdb/log/control_file.h"
#include "store/folder.h"
#include "store/salvage/salvage.h"
#include "store/salvage/verify.h"

#define DISCARDED "discarded"                 /* a folder while it is deleted */
constexpr uint64_t NEW_LOG_BYTES = 100 << 20; /* the log files of a store that takes in slots */
#define ASIDE_SUFFIX "-" FOLDER_SHARD "%u"    /* of a shard's store in the node's folder */

bool shard_folders_preflight (const config_t *node, const char *file, buffer_t *faults)
{
    uint64_t shards = shard_config_set (node);
    bool good = preflight (node, file, faults);
    for (unsigned shard = 1; shard < LIMIT_SHARDS_COUNT && good; shard++) {
        char why[LIMIT_SENTENCE_BYTES], place[PATH_MAX];
        if (!(shards >> shard & 1))
            continue;
        config_t *config = shard_config_new (node, shard, 1, why);
        snprintf (place, sizeof place, "%s: shard %u", file, shard + 1);
        if (!config)
            buffer_print (faults, "%s: node/shards: %s\n", file, why);
        good = config && preflight (config, place, faults);
        config_destroy (&config);
    }
    return good;
}

/* ---- --verify ---- */

bool shard_folders_lack (const char *folder, char *why)
{
    load_rows_reply_t rows;
    bool lacks = false, known = preflight_rows (folder, &rows) == 0;
    for (size_t i = 0; known && i < rows.members.count && !lacks; i++) {
        const member_t *row = &rows.members.items[i];
        char path[PATH_MAX];
        folder_of_shard (folder, row->shard, path);
        lacks = row->shard > 0 && row->state <= MEMBER_LEAVING &&
                bytes_equal (row->shard_of, rows.identity.node_name) && !salvage_has_store (path);
        if (lacks)
            snprintf (why, LIMIT_SENTENCE_BYTES,
                      "shard %u of this node has no store in %.512s, so its keys are missing here",
                      row->shard + 1u, path);
    }
    codec_clear (&load_rows_reply_schema, &rows);
    return lacks;
}

bool shard_folders_is_part (const char *folder, char *why)
{
    load_rows_reply_t rows;
    bool is = false, known = preflight_rows (folder, &rows) == 0;
    for (size_t i = 0; known && i < rows.members.count && !is; i++) {
        const member_t *row = &rows.members.items[i];
        is = row->shard > 0 && row->node == rows.identity.node;
        if (is)
            snprintf (why, LIMIT_SENTENCE_BYTES,
                      "%.512s has only shard %u of its node, so the keys of the others are missing "
                      "here; export their directories too",
                      folder, row->shard + 1u);
    }
    codec_clear (&load_rows_reply_schema, &rows);
    return is;
}

bool shard_folders_verify (const char *folder)
{
    static const verify_checks_t checks = {identity_is_readable, summary_verify};
    char sentence[LIMIT_SENTENCE_BYTES], path[PATH_MAX];
    uint64_t shards = folder_shards (folder) | 1;
    bool all = true, first = false;
    for (unsigned shard = 0; shard < LIMIT_SHARDS_COUNT; shard++) {
        if (!(shards >> shard & 1))
            continue;
        folder_of_shard (folder, shard, path);
        int result = verify_folder (path, &checks, sentence);
        bool whole = result == 0;
        printf ("%s: ", whole ? "whole" : result == VERIFY_NEWER ? "not checked" : "not whole");
        if (shards != 1)
            printf ("shard %u: ", shard + 1);
        printf ("%s\n", sentence);
        all = all && whole;
        first = first || (shard == 0 && whole);
    }
    if (!first || !shard_folders_lack (folder, sentence))
        return all;
    printf ("not whole: %s\n", sentence);
    return false;
}

/* ---- --salvage ---- */

bool shard_folders_salvage (const config_t *node)
{
    uint64_t shards = folder_shards (node->data) | 1;
    bool all = true;
    for (unsigned shard = 0; shard < LIMIT_SHARDS_COUNT; shard++) {
        char why[LIMIT_SENTENCE_BYTES] = "", path[PATH_MAX];
        folder_of_shard (node->data, shard, path);
        if (!(shards >> shard & 1) || (shards != 1 && !salvage_has_store (path)))
            continue;
        config_t *config = shard_config_new (node, shard, 0, why);
        bool pinned = config && shard > 0 && node_pin_folder (config, false, why) == 0;
        bool done = config && node_salvage (config, why) == 0;
        folder_pin_reveal (config ? &config->pin : NULL, why);
        if (pinned)
            folder_pin_close (&config->pin);
        config_destroy (&config);
        if (shards != 1)
            log_print ("cartwheeld: shard %u: %s\n", shard + 1, done ? "salvaged" : why);
        else if (!done)
            log_print ("cartwheeld: %s\n", why);
        all = all && done;
    }
    if (all)
        fputs ("cartwheeld: the directory is salvaged; start the node\n", stderr);
    return all;
}

/* ---- more shards ---- */

uint64_t shard_folders_lacking_bytes (const config_t *node)
{
    uint64_t shards = folder_shards (node->data) | 1, bytes = 0;
    unsigned present = (unsigned) __builtin_popcountll (shards);
    unsigned all = (unsigned) __builtin_popcountll (shard_config_set (node));
    if (all == present || node->engine == ENGINE_MEMORY || !salvage_has_store (node->data))
        return 0;
    for (unsigned shard = 0; shard < LIMIT_SHARDS_COUNT; shard++) {
        char path[PATH_MAX];
        folder_of_shard (node->data, shard, path);
        folder_usage_t usage = shards >> shard & 1 ? folder_usage (path) : (folder_usage_t){0};
        bytes += usage.bytes - usage.aside_bytes;
    }
    /* The givers' files do not shrink. Each shard must keep enough in its part to take copies. */
    uint64_t need = (all - present) * (bytes / all + NEW_LOG_BYTES) +
                    (uint64_t) all * (LIMIT_DISK_RESERVE_BYTES + LIMIT_DISK_COPIES_BYTES);
    uint64_t free_bytes = folder_free_bytes (node->data);
    return need > free_bytes ? need - free_bytes : 0;
}

/* ---- the end of a shard ---- */

bool shard_folders_is_unused (const char *data, unsigned shard)
{
    char folder[PATH_MAX];
    load_rows_reply_t rows;
    folder_of_shard (data, shard, folder);
    bool readable = preflight_rows (folder, &rows) == 0 &&
                    control_file_exists (folder) == salvage_has_store (folder);
    bool unused = readable && rows.identity.cluster == 0 && !rows.orphaned;
    codec_clear (&load_rows_reply_schema, &rows);
    return unused;
}

/*  They may have the only copy of some writes. Returns 0, or -1 with errno. */
static int s_keep_asides (const char *data, const char *folder, unsigned shard)
{
    DIR *entries = opendir (folder);
    if (!entries)
        return errno == ENOENT ? 0 : -1;
    int result = 0;
    for (const struct dirent *entry; result == 0 && (entry = readdir (entries));) {
        char to[2 * PATH_MAX];
        snprintf (to, sizeof to, "%s/%s" ASIDE_SUFFIX, data, entry->d_name, shard + 1);
        if (strncmp (entry->d_name, FOLDER_ASIDE, strlen (FOLDER_ASIDE)) == 0)
            result = renameat (dirfd (entries), entry->d_name, AT_FDCWD, to);
    }
    int error = errno;
    closedir (entries);
    errno = error;
    return result;
}

/*  Deletes the folder with all that is in it, as far as it can. The folder itself may be a link. */
static void s_delete (char *folder)
{
    FTS *walk = fts_open ((char *[]){folder, NULL},
                          FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR | FTS_XDEV, NULL);
    for (const FTSENT *entry; walk && (entry = fts_read (walk));)
        if (entry->fts_info != FTS_D)
            (void) remove (entry->fts_path);
    if (walk)
        fts_close (walk);
}

static int s_cannot_delete (const char *folder, int error, char *why)
{
    snprintf (why, LIMIT_SENTENCE_BYTES, "%.512s cannot be deleted: %s; move it elsewhere", folder,
              strerror (error));
    return -1;
}

int shard_folders_discard (const char *data, unsigned shard, char *why)
{
    char folder[PATH_MAX], discarded[PATH_MAX];
    folder_of_shard (data, shard, folder);
    if (folder_path (data, DISCARDED, discarded) == 0 && s_keep_asides (data, folder, shard) == 0) {
        /* A crash must not leave half a store to be salvaged. A mount point is emptied in place. */
        s_delete (discarded);
        bool moved = rename (folder, discarded) == 0;
        if (moved && folder_sync (data) != 0)
            return s_cannot_delete (folder, errno, why);
        s_delete (moved ? discarded : folder);
        errno = ENOTEMPTY;
    }
    int error = errno;
    return folder_shards (data) >> shard & 1 ? s_cannot_delete (folder, error, why) : 0;
}

int shard_folders_set_aside (const char *data, unsigned shard, char *name, size_t size, char *why)
{
    char folder[PATH_MAX];
    folder_of_shard (data, shard, folder);
    if (folder_aside (folder, name, size) != 0) {
        snprintf (why, LIMIT_SENTENCE_BYTES, "%.512s cannot be quarantined: %s; move it elsewhere",
                  folder, folder_strerror (folder, errno));
        return -1;
    }
    size_t length = strlen (name);
    snprintf (name + length, size - length, ASIDE_SUFFIX, shard + 1);
    return shard_folders_discard (data, shard, why);
}
