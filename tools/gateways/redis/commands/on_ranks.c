/*  on_ranks.c - the commands on the order of a sorted set; pure (verb.h). */
#include <math.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "pattern.h"
#include "ranking.h"
#include "verb.h"

/*  A variant has the options that its command implies. Only CHOOSES takes the first three. */
enum { REV = 1, BYSCORE = 2, BYLEX = 4, WITHSCORES = 8, CHOOSES = 16 };

typedef struct {
    int given;
    int64_t offset, limit; /* A negative limit means all. */
} range_options_t;

/* ---- ranges ---- */

static bool s_read_options (action_t *self, range_options_t *options)
{
    for (size_t word = 4; word < self->count; word++) {
        bytes_t name = self->words[word];
        int given = options->given & CHOOSES ? options->given : ~0;
        if (resp_is (name, "withscores"))
            options->given |= WITHSCORES;
        else if (resp_is (name, "limit") && word + 2 < self->count) {
            if (!action_read_integer (self, ++word, &options->offset) ||
                !action_read_integer (self, ++word, &options->limit))
                return false;
        } else if (resp_is (name, "rev") && !(given & REV))
            options->given |= REV;
        else if (resp_is (name, "byscore") && !(given & (BYSCORE | BYLEX)))
            options->given |= BYSCORE;
        else if (resp_is (name, "bylex") && !(given & (BYSCORE | BYLEX)))
            options->given |= BYLEX;
        else
            return resp_error (&self->reply, RESP_SYNTAX);
    }
    if (options->given & BYLEX)
        return resp_error (&self->reply,
                           RESP_REFUSED "BYLEX is not supported by Cartwheel: " VERB_NO_LEX);
    return options->limit == -1 || (options->given & BYSCORE) ||
           resp_error (&self->reply, RESP_SYNTAX ", LIMIT is only supported in combination with "
                                                 "either BYSCORE or BYLEX");
}

/*  Returns `count` of the ranks after `skipped` of them, or fewer. REV counts from the highest. */
static ranks_t s_slice (ranks_t all, int given, uint64_t skipped, uint64_t count)
{
    skipped = MIN_OF (skipped, all.end - all.first);
    count = MIN_OF (count, all.end - all.first - skipped);
    size_t first = given & REV ? all.end - skipped - count : all.first + skipped;
    return (ranks_t){first, first + count};
}

static bool s_select_by_rank (action_t *self, key_copy_t *key, int given, ranks_t *ranks)
{
    int64_t first, last;
    if (!action_read_integer (self, 2, &first) || !action_read_integer (self, 3, &last) ||
        !action_check_type (self, key, KEY_ZSET))
        return false;
    size_t count = ranking_count (key);
    first = first < 0 ? MAX_OF ((int64_t) count + first, 0) : first;
    last = last < 0 ? (int64_t) count + last : last;
    *ranks = s_slice ((ranks_t){0, count}, given, (uint64_t) first,
                      first > last ? 0 : (uint64_t) (last - first) + 1);
    return true;
}

static bool s_read_bounds (const action_t *self, int given, redis_score_bound_t *min,
                           redis_score_bound_t *max)
{
    return redis_score_read_bound (self->words[given & REV ? 3 : 2], min) &&
           redis_score_read_bound (self->words[given & REV ? 2 : 3], max);
}

/*  Reads the range of the third and fourth word. Returns false after an error. */
static bool s_select (action_t *self, key_copy_t *key, int given, ranks_t *ranks)
{
    redis_score_bound_t min, max;
    *ranks = (ranks_t){0};
    if (!(given & BYSCORE))
        return s_select_by_rank (self, key, given, ranks);
    if (!s_read_bounds (self, given, &min, &max))
        return resp_error (&self->reply, "ERR min or max is not a float");
    if (!action_check_type (self, key, KEY_ZSET))
        return false;
    *ranks = ranking_between (key, min, max);
    return true;
}

/*  With `pairs`, each member and its score are an array of their own. */
static void s_list (action_t *self, key_copy_t *key, ranks_t ranks, int given, bool pairs)
{
    const ranked_t *members = ranking_members (key, ranks);
    size_t count = members ? ranks.end - ranks.first : 0;
    resp_array (&self->reply, (given & WITHSCORES) && !pairs ? 2 * count : count);
    for (size_t i = 0; i < count; i++) {
        ranked_t member = members[given & REV ? count - 1 - i : i];
        if (pairs)
            resp_array (&self->reply, 2);
        resp_bulk (&self->reply, member.name);
        if (given & WITHSCORES)
            resp_score (&self->reply, member.score);
    }
}

static void s_zrange (action_t *self, key_copy_t *key)
{
    range_options_t options = {.given = self->verb->variant, .limit = -1};
    ranks_t ranks;
    if (!s_read_options (self, &options) || !s_select (self, key, options.given, &ranks))
        return;
    if (options.given & BYSCORE) /* As in Redis, a negative offset skips all. */
        ranks = s_slice (ranks, options.given, (uint64_t) options.offset, (uint64_t) options.limit);
    s_list (self, key, ranks, options.given, self->reply.resp3 && (options.given & WITHSCORES));
}

/*  Counts the members of a range. A command that writes also removes them. */
static void s_count (action_t *self, key_copy_t *key)
{
    ranks_t ranks;
    if (!s_select (self, key, self->verb->variant, &ranks))
        return;
    resp_integer (&self->reply, (int64_t) (ranks.end - ranks.first));
    if (self->verb->class != VERB_READS)
        ranking_remove_ranks (key, ranks);
}

/* ---- the others ---- */

static void s_zpop (action_t *self, key_copy_t *key)
{
    int given = self->verb->variant | WITHSCORES;
    int64_t count = 1;
    if (self->count > 3)
        resp_error (&self->reply, RESP_SYNTAX);
    else if (self->count == 3 && (!resp_read_integer (self->words[2], &count) || count < 0))
        resp_error (&self->reply, "ERR value is out of range, must be positive");
    else if (action_check_type (self, key, KEY_ZSET)) {
        ranks_t ranks = s_slice ((ranks_t){0, ranking_count (key)}, given, 0, (uint64_t) count);
        s_list (self, key, ranks, given, self->reply.resp3 && self->count == 3);
        ranking_remove_ranks (key, ranks);
    }
}

static void s_zrank (action_t *self, key_copy_t *key)
{
    ranked_t member = {.name = self->words[2]};
    if (!ranking_find (key, member.name, &member.score)) {
        resp_null (&self->reply);
        return;
    }
    size_t rank = ranking_place (key, member);
    resp_integer (&self->reply,
                  (int64_t) (self->verb->variant & REV ? ranking_count (key) - 1 - rank : rank));
}

/*  The one page has all members. Their scores are strings, also in RESP3. */
static void s_zscan (action_t *self, key_copy_t *key)
{
    scan_options_t options;
    if (!action_begin_scan (self, key, KEY_ZSET, &options))
        return;
    const ranked_t *members = ranking_members (key, (ranks_t){0, key->count});
    ranked_t *matches = memory_new (key->count, sizeof *matches);
    size_t count = 0;
    pattern_t pattern;
    pattern_init (&pattern, options.pattern);
    for (size_t i = 0; members && i < key->count; i++)
        if (pattern_test (&pattern, members[i].name))
            matches[count++] = members[i];
    pattern_clear (&pattern);
    resp_array (&self->reply, 2 * count);
    for (size_t i = 0; i < count; i++) {
        char room[REDIS_SCORE_BYTES];
        resp_bulk (&self->reply, matches[i].name);
        resp_bulk (&self->reply, redis_score_print (room, matches[i].score));
    }
    free (matches);
}

/* ---- what they need of the order; a command with wrong words needs nothing ---- */

/*  With REV, the ranks count from the highest. */
static void s_plan_slice (rank_plan_t *plan, int given, double min, double max, int64_t first,
                          int64_t last)
{
    rank_plan_range (plan, min, max, given & REV ? -1 - last : first,
                     given & REV ? -1 - first : last);
}

/*  Unless it `lists` the members, a command only counts them. */
static void s_plan_by_score (const action_t *self, rank_plan_t *plan, range_options_t options,
                             bool lists)
{
    redis_score_bound_t min, max;
    if (!s_read_bounds (self, options.given, &min, &max))
        return;
    double low = min.open ? nextafter (min.score, HUGE_VAL) : min.score;
    double high = max.open ? nextafter (max.score, -HUGE_VAL) : max.score;
    int64_t first = MIN_OF (options.offset, LIMIT_RANK);
    rank_plan_bounds (plan, low, high);
    if (lists && first >= 0 && options.limit != 0)
        s_plan_slice (plan, options.given, low, high, first,
                      options.limit < 0 ? -1 : first + MIN_OF (options.limit, LIMIT_RANK) - 1);
}

static void s_plan_range (action_t *self, rank_plan_t *plan)
{
    range_options_t options = {.given = self->verb->variant, .limit = -1};
    int64_t first, last;
    bool removes = self->verb->class != VERB_READS;
    if (!s_read_options (self, &options))
        return;
    if (options.given & BYSCORE)
        s_plan_by_score (self, plan, options, removes || self->verb->run == s_zrange);
    else if (resp_read_integer (self->words[2], &first) &&
             resp_read_integer (self->words[3], &last))
        s_plan_slice (plan, options.given, -HUGE_VAL, HUGE_VAL, first, last);
    if (removes) /* Only the read tells how many. Most such commands trim a list. */
        rank_plan_remove (plan, 1);
}

static void s_plan_pop (action_t *self, rank_plan_t *plan)
{
    int64_t count = 1;
    if ((self->count == 3 && !resp_read_integer (self->words[2], &count)) || count <= 0)
        return;
    s_plan_slice (plan, self->verb->variant, -HUGE_VAL, HUGE_VAL, 0, count - 1);
    rank_plan_remove (plan, (uint64_t) count);
}

static void s_plan_rank (action_t *self, rank_plan_t *plan)
{
    rank_plan_rank (plan, self->words[2]);
}

#define RANGE KEY_ZSET, .checks_type = true, .needs = NEEDS_RANKS, .plan = s_plan_range
#define READS RANGE, .class = VERB_READS
#define RANK s_zrank, KEY_ZSET, .needs = NEEDS_NAMES, .plan = s_plan_rank, .class = VERB_READS
#define POP s_zpop, KEY_ZSET, .checks_type = true, .needs = NEEDS_RANKS, .plan = s_plan_pop

const verb_t on_ranks[] = {
    {"zrange", -4, s_zrange, READS, .variant = CHOOSES},
    {"zrevrange", -4, s_zrange, READS, .variant = REV},
    {"zrangebyscore", -4, s_zrange, READS, .variant = BYSCORE},
    {"zrevrangebyscore", -4, s_zrange, READS, .variant = BYSCORE | REV},
    {"zcount", 4, s_count, READS, .variant = BYSCORE},
    {"zscan", -3, s_zscan, KEY_ZSET, .checks_type = true, .needs = NEEDS_ITEMS,
     .class = VERB_READS},
    {"zrank", 3, RANK},
    {"zrevrank", 3, RANK, .variant = REV},
    {"zremrangebyrank", 4, s_count, RANGE, .class = VERB_MERGES, .blind = true, .claims = true},
    {"zremrangebyscore", 4, s_count, RANGE, .variant = BYSCORE, .class = VERB_MERGES, .blind = true,
     .claims = true},
    {"zpopmin", -2, POP, .class = VERB_CONDITIONAL},
    {"zpopmax", -2, POP, .variant = REV, .class = VERB_CONDITIONAL},
    {0},
};
