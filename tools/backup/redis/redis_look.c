/*  redis_look.c - see redis_look.h. */
#include "redis_look.h"

#include <inttypes.h>

#include "messages/memory.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define ROWS_COUNT 50u /* The smaller groups share one row. */

/* ---- advice ---- */

/*  Prints a word that a shell passes on as this prefix. */
static void s_print_prefix (FILE *file, const char *before, const key_row_t *row)
{
    AUTO_FREE char *text = key_print (key_table_key (row)), *word = print_word (bytes_text (text));
    fprintf (file, "%s%s", before, word);
}

static void s_print_proposal (const key_census_t *census, const key_row_t *row, FILE *file)
{
    const key_proposal_t *proposal = row->data;
    if (proposal->why) {
        AUTO_FREE char *text = redis_move_describe (
            &(redis_key_t){.database = proposal->database, .name = key_table_key (row)},
            proposal->why);
        fprintf (file, "%s\n", text);
    }
    bool exact = key_census_is_exact (row);
    uint64_t covered = exact ? proposal->equal : proposal->covered;
    uint64_t others = exact ? proposal->equal_unnamed : proposal->covered_unnamed;
    if (proposal->kind == KEY_PROPOSAL_SHARED)
        others = covered > proposal->staying ? covered - proposal->staying : 0;
    if (!key_census_is_chosen (census, row) || covered == 0)
        return;
    AUTO_FREE char *keys = print_count (covered, "key");
    if (proposal->kind == KEY_PROPOSAL_QUEUE) {
        s_print_prefix (file, "looks like a queue: ", row);
        fprintf (file, " (%s)\n", keys);
    }
    if (others > 0) {
        s_print_prefix (file, "warning: the exclusion of ", row);
        fprintf (file, " leaves out %s, of which %" PRIu64 " could move\n", keys, others);
    }
}

static void s_print_advice (const key_census_t *census, FILE *file)
{
    size_t position = 0, chosen = 0;
    for (const key_row_t *row; (row = key_table_next (&census->proposals, &position));)
        s_print_proposal (census, row, file);
    position = 0;
    for (const key_row_t *row; (row = key_table_next (&census->proposals, &position));) {
        if (!key_census_is_chosen (census, row))
            continue;
        if (chosen++ == 0)
            fputs ("To leave these keys in Redis, add to each command of the move:\n ", file);
        s_print_prefix (file, key_census_is_exact (row) ? " --exclude-key " : " --exclude ", row);
    }
    if (chosen > 0)
        fputc ('\n', file);
    uint64_t uncovered = key_census_uncovered (census);
    if (uncovered > 0)
        fprintf (file,
                 "warning: no prefix separates up to %" PRIu64 " more such keys from the others, "
                 "so they are still selected\n",
                 uncovered);
}

bool redis_look_advise (redis_move_t *move, key_census_t *census, FILE *file)
{
    AUTO (redis_page_clear) redis_page_t page = {0};
    if (key_census_propose (census) && redis_move_refresh (move))
        while (redis_source_next_names (move->source, &page))
            for (size_t i = 0; i < page.count; i++)
                key_census_cover (census, &page.keys[i]);
    if (!redis_move_check_link (move, redis_source_link (move->source)))
        return false;
    s_print_advice (census, file);
    return true;
}

/* ---- hashes whose fields expire ---- */

/*  The gateway keeps these times, but an application can neither read nor set them there. */
#define FIELD_EXPIRY_COMMANDS                                                                      \
    "HEXPIRE, HPEXPIRE, HEXPIREAT, HPEXPIREAT, HPERSIST, HTTL, HPTTL, HEXPIRETIME, HPEXPIRETIME, " \
    "HGETEX and HSETEX"

typedef struct {
    key_table_t groups; /* `shared` of each is the name of its first hash. */
    key_group_t rest;
    uint64_t count;
} expiring_t;

static void s_note_expiring (expiring_t *self, const redis_key_t *key)
{
    key_group_t *group = key_groups_find (&self->groups, &self->rest, key->database, key->name, 0);
    if (group->keys++ == 0 && group != &self->rest)
        group->shared = bytes_copy (key->name.data, key->name.size);
    self->count++;
}

/*  Names one hash of each prefix. */
static void s_print_expiring (const expiring_t *self, FILE *file)
{
    if (self->count == 0)
        return;
    size_t position = 0;
    for (const key_row_t *row; (row = key_table_next (&self->groups, &position));) {
        const key_group_t *group = row->data;
        AUTO_FREE char *text =
            redis_move_describe (&(redis_key_t){.database = group->database, .name = group->shared},
                                 "has fields that expire");
        fputs (text, file);
        if (group->keys > 1)
            fprintf (file, ", like %" PRIu64 " more with its prefix", group->keys - 1);
        fputc ('\n', file);
    }
    fprintf (file,
             "warning: %" PRIu64 " %s fields that expire. They move with their times, but the "
             "gateway lacks " FIELD_EXPIRY_COMMANDS ". If the application uses these commands, "
             "leave such keys in Redis with --exclude\n",
             self->count, self->count == 1 ? "hash has" : "hashes have");
}

/* ---- the table ---- */

/*  Takes ownership of the two texts. */
static void s_add_row (table_t *table, char *prefix, char *database, const key_group_t *group)
{
    AUTO (buffer_clear) buffer_t kinds = {0};
    buffer_init (&kinds, SIZE_MAX);
    for (unsigned kind = 0; kind <= REDIS_TYPE_OTHER; kind++)
        if (group->kinds & (1u << kind))
            buffer_print (&kinds, "%s%s", kinds.size > 0 ? ", " : "", redis_type_names[kind]);
    table_add (table, prefix);
    table_add (table, database);
    table_add (table, print_format ("%" PRIu64, group->keys));
    table_add (table, print_bytes (group->bytes));
    table_add (table, print_format ("%" PRIu64, group->staying));
    table_add (table, memory_text (kinds.data, kinds.size));
}

static void s_print_groups (const key_census_t *census, FILE *file)
{
    key_group_t rest = census->rest;
    size_t count = ROWS_COUNT;
    AUTO_FREE key_group_t *groups = key_groups_rank (&census->groups, &rest, &count);
    table_t table;
    table_begin (&table, (const char *const[]){"PREFIX", ">DATABASE", ">KEYS", ">BYTES",
                                               ">CANNOT MOVE", "TYPES", NULL});
    for (size_t i = 0; i < count; i++)
        s_add_row (&table, key_print (groups[i].prefix), print_format ("%u", groups[i].database),
                   &groups[i]);
    if (rest.keys > 0)
        s_add_row (&table, memory_string ("(others)"), memory_string ("-"), &rest);
    table_print (&table, file);
    table_end (&table);
}

command_exit_t redis_look_run (redis_move_t *move)
{
    FILE *file = move->options.json ? stderr : stdout;
    AUTO (key_census_clear) key_census_t census = {0};
    AUTO (redis_page_clear) redis_page_t page = {0};
    expiring_t expiring = {0};
    uint64_t moving = 0, staying = 0;
    move->redis.only_looks = true;
    redis_move_begin_progress (move, "reading Redis");
    while (redis_source_next (move->source, &page)) {
        for (size_t i = 0; i < page.count; i++) {
            const redis_key_t *key = &page.keys[i];
            bool stays = key->refusal && !key->changing, moves = key->type != NULL;
            if (stays || moves)
                key_census_count (&census, key);
            if (stays)
                key_census_keep (&census, key, key->refusal);
            if (moves && redis_key_has_field_expiry (key))
                s_note_expiring (&expiring, key);
            moving += moves;
            staying += stays;
        }
        redis_move_show_progress (move, page.count);
    }
    redis_move_end_progress (move);
    if (redis_move_check_link (move, redis_source_link (move->source)))
        s_print_groups (&census, file);
    if (!move->why && redis_look_advise (move, &census, file)) {
        s_print_expiring (&expiring, file);
        AUTO_FREE char *keys = print_count (moving, "key");
        fflush (file);
        fprintf (stderr, "%s can move, and %" PRIu64 " cannot; nothing was written\n", keys,
                 staying);
    }
    key_groups_clear (&expiring.groups);
    return redis_move_report (move);
}
