/*  unused_cluster.c - see unused_cluster.h. */
#include "unused_cluster.h"

#include <stdio.h>
#include <unistd.h>

#include "actors/gossip/horizon.h"
#include "actors/gossip/join/identity.h"
#include "actors/replica/metadata_store.h"
#include "actors/runtime/config/preflight.h"
#include "actors/runtime/config/secure_folder.h"
#include "actors/runtime/system/log.h"
#include "former_members.h"
#include "store/bdb/bdb.h"
#include "store/folder.h"

constexpr uint64_t CACHE_BYTES = 1 << 20;

static bool s_is_unused (store_t *store, const load_rows_reply_t *rows)
{
    char why[LIMIT_SENTENCE_BYTES];
    const member_t *own = rows->members.items;
    bool empty = false;
    return rows->identity.cluster != 0 && identity_is_readable (&rows->identity, why) &&
           rows->users.count == 0 && rows->members.count == 1 && own->joined == 0 &&
           own->forgets <= HORIZON_NONE && own->state == MEMBER_UP &&
           metadata_store_is_empty (store, &empty) == STORE_OK && empty;
}

/*  Returns true if files beside the store tell of security, other members, shards or lost data. */
static bool s_has_history (const char *folder)
{
    load_rows_reply_t former;
    former_members_read (folder, &former);
    bool has = secure_folder_read (folder, &former.users) || former.identity.cluster != 0 ||
               folder_shards (folder) != 0 || folder_usage (folder).asides > 0;
    codec_clear (&load_rows_reply_schema, &former);
    return has;
}

bool unused_cluster_is_in (const config_t *config)
{
    load_rows_reply_t rows = {0};
    bool unused = config->engine == ENGINE_BDB && !s_has_history (config->data) &&
                  preflight_judge (config->data, &rows, s_is_unused);
    codec_clear (&load_rows_reply_schema, &rows);
    return unused;
}

bool unused_cluster_gives_way (const config_t *config)
{
    /* The judgement recovers the store's log. The last checkpoint spares most starts that time. */
    load_rows_reply_t rows = former_members_peek (config->data);
    bool renamed = !bytes_equal (rows.identity.cluster_name, bytes_text (config->settings.cluster));
    bool may =
        rows.identity.cluster != 0 && rows.members.count <= 1 && (renamed || config->secured);
    codec_clear (&load_rows_reply_schema, &rows);
    return may && unused_cluster_is_in (config);
}

/*  Judges the store again, because another process may have used it before the lock was taken. */
static bool s_dissolve (store_t *store, const config_t *config, char *why)
{
    load_rows_reply_t rows = {0};
    bool unused = metadata_store_load (store, &rows) == STORE_OK && s_is_unused (store, &rows);
    bool done = unused && metadata_store_dissolve (store) == STORE_OK &&
                store_commit (store) == STORE_OK && store_flush (store) == STORE_OK;
    if (done)
        log_print ("cartwheeld: cluster %.*s in %s has no keys and no other member, so this node "
                   "gives it up\n",
                   HELLO_TEXT (rows.identity.cluster_name), config->data);
    else
        snprintf (why, LIMIT_SENTENCE_BYTES, "%.400s: %.500s; start the node again", config->data,
                  *store_error (store) ? store_error (store) : "it has changed during the start");
    codec_clear (&load_rows_reply_schema, &rows);
    return done;
}

int unused_cluster_forget (const config_t *config, char *why)
{
    int lock = folder_lock (config->data, why);
    if (lock < 0)
        return -1;
    store_options_t options = {.folder = config->data,
                               .durability = DURABILITY_BATCH,
                               .cache_bytes = CACHE_BYTES,
                               .page_bytes = config->page_bytes,
                               .locked = true};
    store_t *store = bdb_open (&options, why);
    bool done = store && s_dissolve (store, config, why);
    done = bdb_close (&store, done ? why : NULL) == 0 && done;
    close (lock);
    return done ? 0 : -1;
}
