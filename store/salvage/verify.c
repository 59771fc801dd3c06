/*  verify.c - see verify.h. */
#include "verify.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "messages/codec.h"
#include "messages/escape.h"
#include "store/bdb/log/control_file.h"
#include "store/bdb/io/overlay.h"
#include "store/identity_row.h"
#include "store/record.h"
#include "store/store.h"

constexpr uint64_t CACHE_BYTES = 16 << 20;

typedef struct {
    store_database_t database;
    verify_checks_t checks;
    uint32_t partitions; /* 0: the node is in no cluster */
    uint64_t keys;
    uint64_t tombstones;
    uint64_t hints;
    char node[LIMIT_NAME_BYTES + 1];
    char cluster[LIMIT_NAME_BYTES + 1];
    const char *wrong; /* the error of the first damaged record */
    const char *where; /* that record's database */
    uint64_t damaged;  /* records */
} verify_t;

static void s_keep (char name[LIMIT_NAME_BYTES + 1], bytes_t text)
{
    if (text.size > 0)
        escape_text (text, name, LIMIT_NAME_BYTES + 1);
}

/*  Decodes a row of slots.db or members.db. Returns NULL, or the error. */
static const char *s_row (verify_t *self, bytes_t key, bytes_t value)
{
    const char *why = NULL; /* A decoder sets it if it fails. */
    if (self->database == STORE_SLOTS) {
        slot_t slot;
        (void) codec_decode (&slot_schema, value, &slot, &why);
        codec_clear (&slot_schema, &slot);
    } else if (bytes_equal (key, bytes_text (IDENTITY_ROW_KEY))) {
        identity_t identity;
        (void) identity_row_decode (value, &identity, &why);
        self->partitions = identity.partitions;
        s_keep (self->node, identity.node_name);
        s_keep (self->cluster, identity.cluster_name);
        codec_clear (&identity_schema, &identity);
    } else if (bytes_begin (key, bytes_text (STORE_USER_PREFIX))) {
        user_row_t row;
        (void) codec_decode (&user_row_schema, value, &row, &why);
        codec_clear (&user_row_schema, &row);
    } else if (bytes_equal (key, bytes_text (STORE_PROMISE_KEY)))
        why = value.size == sizeof (uint64_t) ? NULL : "the promise of purged keys is no number";
    else if (bytes_equal (key, bytes_text (STORE_MARKS_KEY)))
        why = value.size % (2 * sizeof (uint64_t)) == 0 ? NULL : "the members' marks are cut off";
    else if (!bytes_begin (key, bytes_text (STORE_SUMMARY_PREFIX))) {
        member_t member;
        (void) codec_decode (&member_schema, value, &member, &why);
        codec_clear (&member_schema, &member);
    }
    return why;
}

static const char *s_record (verify_t *self, bytes_t value)
{
    stored_t record;
    const char *why = NULL;
    if (record_decode (value, &record, &why) != 0)
        return why;
    if (self->database == STORE_HINTS)
        self->hints++;
    else if (record.live > 0)
        self->keys++;
    else
        self->tombstones++;
    return NULL;
}

static bool s_visit (void *argument, bytes_t key, bytes_t value)
{
    static const char *const names[] = {"data", "hints", "slots", "members"};
    verify_t *self = argument;
    bool record = self->database == STORE_DATA || self->database == STORE_HINTS;
    const char *wrong = record ? s_record (self, value) : s_row (self, key, value);
    if (wrong != NULL && self->damaged++ == 0) {
        self->wrong = wrong;
        self->where = names[self->database];
    }
    return true;
}

static int s_compare (store_t *store, const verify_t *self, char *sentence)
{
    uint32_t wrong = 0;
    bool fits = self->partitions > 0 && (self->partitions & (self->partitions - 1)) == 0;
    if (self->checks.compare && fits &&
        self->checks.compare (store, self->partitions, &wrong) == STORE_FAILED)
        snprintf (sentence, LIMIT_SENTENCE_BYTES, "%s", store_error (store));
    else if (wrong > 0)
        snprintf (sentence, LIMIT_SENTENCE_BYTES,
                  "all records are intact, but the saved key counts and checksums differ from them "
                  "in %" PRIu32 " partition%s; a node corrects that after its start",
                  wrong, wrong == 1 ? "" : "s");
    else
        return 0;
    return -1;
}

/*  Returns false if the folder has a newer format, whose records would all seem damaged. */
static bool s_is_readable (store_t *store, const verify_t *self, char *sentence)
{
    bytes_t row;
    identity_t identity;
    if (!self->checks.is_readable ||
        store_get (store, STORE_MEMBERS, bytes_text (IDENTITY_ROW_KEY), &row) != STORE_OK ||
        identity_row_decode (row, &identity, NULL) != 0)
        return true;
    bool readable = self->checks.is_readable (&identity, sentence);
    codec_clear (&identity_schema, &identity);
    return readable;
}

static int s_read (store_t *store, verify_t *self, char *sentence)
{
    const bytes_t none = {0};
    if (!s_is_readable (store, self, sentence))
        return VERIFY_NEWER;
    for (int i = 0; i < STORE_DATABASES; i++) {
        self->database = (store_database_t) i;
        if (store_scan (store, self->database, none, none, 0, s_visit, self) != STORE_OK) {
            snprintf (sentence, LIMIT_SENTENCE_BYTES, "%s", store_error (store));
            return -1;
        }
    }
    if (self->damaged == 0)
        return s_compare (store, self, sentence);
    snprintf (sentence, LIMIT_SENTENCE_BYTES,
              "a record in %s.db is damaged: %s; records damaged: %" PRIu64 ", keys whole: %" PRIu64
              "; `cartwheeld --export` reads the intact ones",
              self->where, self->wrong, self->damaged, self->keys);
    return -1;
}

static int s_verify (verify_t *self, const char *folder, char *sentence)
{
    store_options_t options = {.folder = folder, .cache_bytes = CACHE_BYTES, .overlay = true};
    store_t *store = bdb_open (&options, sentence);
    if (!store)
        return -1;
    int result = s_read (store, self, sentence);
    store_destroy (&store);
    if (result == 0 && options.rewrote_spare) {
        snprintf (sentence, LIMIT_SENTENCE_BYTES,
                  "all records are intact, but the spare copy of the dictionary in members.db is "
                  "missing or wrong; a node corrects that at its start");
        return -1;
    }
    char whose[2 * LIMIT_NAME_BYTES + sizeof "node  of cluster "] =
        "a directory without an identity";
    if (*self->node)
        snprintf (whose, sizeof whose, "node %s of cluster %s", self->node, self->cluster);
    if (result == 0)
        snprintf (sentence, LIMIT_SENTENCE_BYTES,
                  "%s, with %" PRIu64 " key%s, %" PRIu64 " tombstones and %" PRIu64
                  " hints; no damage was found",
                  whose, self->keys, self->keys == 1 ? "" : "s", self->tombstones, self->hints);
    return result;
}

int verify_folder (const char *folder, const verify_checks_t *checks, char *sentence)
{
    verify_t self = {.checks = checks ? *checks : (verify_checks_t){0}};
    overlay_t overlay;
    if (!control_file_exists (folder)) { /* an empty folder would become an empty store */
        snprintf (sentence, LIMIT_SENTENCE_BYTES,
                  "there is no `" CONTROL_FILE_NAME
                  "` file in %.512s, so it is not a data directory or a finished backup",
                  folder);
        return -1;
    }
    int result = overlay_open (&overlay, folder, sentence);
    if (result == 0)
        result = s_verify (&self, overlay.shadow, sentence);
    overlay_explain (&overlay, sentence);
    overlay_close (&overlay);
    return result;
}
