/*  fast_path.c - see fast_path.h. */
#include "fast_path.h"

#include "core/hash.h"
#include "core/key/context.h"
#include "messages/memory.h"
#include "ordering.h"

/*  A missed `replace` costs further requests, so this many batches read first after it. */
#define PAUSE_COUNT 8u
/*  With a shorter time-out, `replace` is not used. Its resend must fit into one try, which has only
 *  a quarter of the time-out. */
constexpr int TIMEOUT_MIN_MS = 5 * LIMIT_REPLACE_WAIT_MS;
#define NAMES_COUNT 1024u /* of one get */
#define SHARES_COUNT 64u  /* of other fields; so many in a context cost less than a second read */
constexpr uint64_t FLOOR_BYTES = 2048; /* A larger floor is kept without its shares. */

/*  The longest keys have a field for their tail (redis_layout.h), which a batch has to see. */
static bool s_may_have_tail (const job_queue_t *queue)
{
    return queue->key.size == LIMIT_KEY_BYTES;
}

/* ---- no read ---- */

/*  Returns the fast path that the job allows. An absolute expiry time allows none, because it needs
 *  the cluster's time, which only a read brings. */
static fast_path_t s_of (const job_t *job)
{
    const action_t *action = &job->action;
    int64_t time;
    bool plain = action->count == 3;
    if (action->verb->fast_path == FAST_PATH_EXPIRE)
        plain = plain && resp_read_integer (action->words[2], &time) && time > 0;
    else if (action->count == 5)
        plain = resp_is (action->words[3], "ex") || resp_is (action->words[3], "px");
    else
        plain = plain || action->verb->arity > 0;
    plain = plain && job->outcome != OUTCOME_REFUSED;
    return plain && !job->on_key.needs_read && !job->on_key.depends_on_read &&
                   !job->on_key.reserves_key && !job_is_conditional (job)
               ? action->verb->fast_path
               : FAST_PATH_NONE;
}

static bool s_may_replace (batcher_t *batcher)
{
    const options_t *options = batcher->service->options;
    const cluster_facts_t *cluster = &batcher->service->cluster;
    uint32_t w = options->w ? options->w : cluster->w;
    if (batcher->reads_before_replace > 0) {
        batcher->reads_before_replace--;
        return false;
    }
    return 2 * w > cluster->n && w >= cluster->r && options->timeout_ms >= TIMEOUT_MIN_MS;
}

fast_path_t fast_path_choose (job_queue_t *queue, size_t count, method_t method)
{
    const service_t *service = queue->batcher->service;
    const options_t *options = service->options;
    const job_t *job = TAILQ_FIRST (&queue->waiting);
    fast_path_t fast_path = s_of (job);
    while (fast_path != FAST_PATH_NONE && --count > 0)
        if (s_of (job = TAILQ_NEXT (job, waiting)) != fast_path)
            return FAST_PATH_NONE;
    /* For a fast path the node consults cluster/r local owners. Any other quorum needs a real
     * read. */
    if (queue->reserved_by || queue->wait_for || s_may_have_tail (queue) ||
        service->cluster.n == 0 || ordering_r (service, method) != service->cluster.r ||
        options->quorum == CW_QUORUM_EACH)
        return FAST_PATH_NONE;
    if (fast_path == FAST_PATH_EXPIRE && method != METHOD_DECIDED)
        return FAST_PATH_EXPIRE;
    if (fast_path != FAST_PATH_REPLACE)
        return FAST_PATH_NONE;
    /* A SET deletes the key with the floor as its context, so that must have all shares. */
    bool blind = method == METHOD_MERGING &&
                 ((queue->relaxed && !queue->floor_is_narrow) || queue->unreadable);
    return blind && s_may_replace (queue->batcher) ? fast_path : FAST_PATH_NONE;
}

bool fast_path_has_missed (job_queue_t *queue, fast_path_t fast_path, const order_t *order)
{
    cw_status_t status = order->call.status;
    if (fast_path == FAST_PATH_NONE ||
        (status == CW_OK &&
         (fast_path == FAST_PATH_EXPIRE || order->decoded->reply.written.replaced)))
        return false;
    if (fast_path == FAST_PATH_REPLACE)
        queue->batcher->reads_before_replace = PAUSE_COUNT;
    /* Only a read tells that the key is likely absent (doubtful_read.h). */
    if (fast_path == FAST_PATH_EXPIRE && queue->relaxed && status == CW_UNAVAILABLE)
        return true;
    /* After a read, the jobs may need no write, or one that is within the limits. */
    return status == CW_OK || status == CW_CHANGED || status == CW_NOT_FOUND ||
           job_outcome (status, true) == OUTCOME_REFUSED;
}

request_t fast_path_make_check (const job_queue_t *queue)
{
    request_t get = {0};
    GIVE (request, &get, op, bytes_text ("get"));
    GIVE (request, &get, only, (key_name_list_t){0});
    GIVE (request, &get, floor, bytes_lend (queue->floor));
    return get;
}

/* ---- a narrow read ---- */

static verb_needs_t s_needs (const action_t *action)
{
    for (size_t i = 3; action->verb->fast_path == FAST_PATH_REPLACE && i < action->count; i++)
        if (resp_is (action->words[i], "get") || resp_is (action->words[i], "ifeq"))
            return NEEDS_ALL;
    return action->verb->needs;
}

static bool s_has_names (verb_needs_t needs)
{
    return needs != NEEDS_HEAD && needs != NEEDS_RANKS;
}

static void s_add_names (const action_t *action, key_name_list_t *names)
{
    verb_needs_t needs = action->verb->needs;
    key_type_t type = action->verb->type == KEY_NONE ? KEY_HASH : action->verb->type;
    for (size_t i = needs == NEEDS_SCORED ? 3 + action->count % 2 : 2;
         s_has_names (needs) && i < action->count; i += needs == NEEDS_NAMES ? 1 : 2) {
        uint8_t room[LIMIT_FIELD_BYTES];
        bytes_t name = key_copy_stored_name (room, type, action->words[i]);
        if (name.size == 0) /* The name is too long to be stored. */
            continue;
        names->items = memory_grow (names->items, names->count, sizeof *names->items);
        names->items[names->count++].bytes = bytes_copy (name.data, name.size);
    }
}

bool fast_path_needs_times (const job_queue_t *queue, size_t count)
{
    for (const job_t *job = TAILQ_FIRST (&queue->waiting); count-- > 0;
         job = TAILQ_NEXT (job, waiting))
        if (job->action.verb->needs != NEEDS_ITEMS &&
            !(job->action.verb->plan && job->action.verb->class == VERB_READS))
            return true;
    return false;
}

/*  Gives the get `ranks` if the jobs need any. Returns false if they need the whole key. */
static bool s_give_ranks (const job_t *job, size_t count, request_t *get)
{
    rank_plan_t plan = {0};
    for (; count-- > 0; job = TAILQ_NEXT (job, waiting)) {
        if (!job->action.verb->plan)
            continue;
        action_t action = job->action;
        action.reply = (resp_t){0}; /* It has no room for errors. */
        action.verb->plan (&action, &plan);
    }
    bool narrow = !plan.whole;
    if (narrow && plan.ranks) {
        GIVE (request, get, ranks, plan.spans);
        plan.spans = (rank_span_list_t){0};
    }
    rank_plan_clear (&plan);
    return narrow;
}

bool fast_path_narrow (const job_queue_t *queue, size_t count, request_t *get)
{
    const job_t *first = TAILQ_FIRST (&queue->waiting), *job = first;
    size_t words = 0;
    bool limits = true;
    for (size_t i = 0; i < count; i++, job = TAILQ_NEXT (job, waiting)) {
        verb_needs_t needs = s_needs (&job->action);
        words += s_has_names (needs) ? job->action.count - 2 : 0;
        /* Such a command may well delete the key. */
        limits = limits && (needs != NEEDS_HEAD || action_class (&job->action) <= ACTION_RENEWAL);
        if (needs == NEEDS_ALL || needs == NEEDS_ITEMS || words > NAMES_COUNT)
            return false;
    }
    if (s_may_have_tail (queue) || !s_give_ranks (first, count, get))
        return false;
    key_name_list_t names = {0};
    for (job = first; count-- > 0; job = TAILQ_NEXT (job, waiting))
        s_add_names (&job->action, &names);
    GIVE (request, get, only, names);
    GIVE (request, get, prefixes, redis_layout_prefixes ());
    if (limits)
        GIVE (request, get, limit, SHARES_COUNT);
    return true;
}

void fast_path_keep_floor (job_queue_t *queue, bytes_t context, bool narrow)
{
    bytes_t floor = {0};
    if (context.size > FLOOR_BYTES) {
        uint64_t key_hash = hash_bytes (queue->key);
        context_t opened;
        seen_times_t seen;
        if (context_open (context, key_hash, &opened, &seen) == 0 && seen.shares.size > 0) {
            seen.shares = (bytes_t){0};
            floor = context_seal (&opened, key_hash, seen);
        }
        context_clear (&opened);
    }
    queue->floor_is_narrow = narrow || floor.size > 0;
    job_queue_set_floor (queue, floor.size > 0 ? floor : bytes_copy (context.data, context.size));
}

bool fast_path_hides_members (const job_queue_t *queue, size_t count, const key_copy_t *copy)
{
    if (copy->type != KEY_HASH || copy->omitted == 0)
        return false;
    for (const job_t *job = TAILQ_FIRST (&queue->waiting); count-- > 0;
         job = TAILQ_NEXT (job, waiting))
        if (job->action.verb->type == KEY_SET)
            return true;
    return false;
}
