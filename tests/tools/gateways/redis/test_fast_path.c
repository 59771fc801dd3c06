/*  test_fast_path.c - how much of its key a batch reads. */
#include "tests/tools/cases.h"
#include "tools/gateways/redis/batches/fast_path.h"

/*  The commands have a semicolon between them. The key is relaxed, n is 3, and r and w are 2. */
static void s_choose_with (const char *text, const options_t *options)
{
    static service_t service = {.cluster = {.n = 3, .r = 2, .w = 2}};
    static batcher_t batcher = {.service = &service};
    service.options = options;
    job_queue_t queue = {.batcher = &batcher, .key = bytes_text ("k"), .relaxed = true};
    TAILQ_INIT (&queue.waiting);
    job_t jobs[4];
    bytes_t words[16], *word = words;
    size_t count = 0;
    for (; *text; text += *text == ';', count++) {
        job_t *job = &jobs[count];
        *job = (job_t){.action.words = word, .root = job};
        for (; *text && *text != ';';
             text += word++->size, text += *text == ' ', job->action.count++)
            *word = bytes_view (text, strcspn (text, " ;"));
        job->action.verb = verb_find_for_data (job->action.words[0]);
        TAILQ_INSERT_TAIL (&queue.waiting, job, waiting);
    }
    request_t get = {0};
    fast_path_t fast_path = fast_path_choose (&queue, count, METHOD_MERGING);
    if (fast_path != FAST_PATH_NONE)
        cases_note ("%s", fast_path == FAST_PATH_REPLACE ? "replace" : "expire");
    else if (fast_path_narrow (&queue, count, &get))
        cases_note ("head");
    else
        cases_note ("%s", fast_path_needs_times (&queue, count) ? "all" : "all but times");
    for (size_t i = 0; i < get.only.count; i++)
        cases_note (" %.*s", SHOWN (get.only.items[i].bytes));
    for (size_t i = 0; i < get.ranks.count; i++)
        cases_note (" %d..%d+%u", (int) get.ranks.items[i].first, (int) get.ranks.items[i].last,
                    get.ranks.items[i].margin);
    codec_clear (&request_schema, &get);
}

static void s_choose (const char *text)
{
    s_choose_with (text, &(options_t){.timeout_ms = 3000});
}

Test (fast_path, reads_only_what_the_commands_need)
{
    static const case_t cases[] = {
        {"set k v;set k v px 5;setex k 5 v", "replace"},
        {"expire k 5;pexpire k 5", "expire"},
        {"set k v;expire k 5", "head"},
        {"set k v nx", "head"},
        {"set k v keepttl", "head"},
        {"set k v exat 5", "head"},
        {"expire k 0", "head"},
        {"expire k 5 gt", "head"},
        {"expireat k 5", "head"},
        {"ttl k;hlen k", "head"},
        {"hset k a 1 b 2;hmget k c d", "head a b c d"},
        {"hincrby k a 1", "head a"},
        {"sadd k a", "head \xffsa"},
        {"zadd k 1 a 2 b;zincrby k 1 c", "head \xffza \xffzb \xffzc"},
        {"zadd k ch 1 a;zmscore k b c", "head \xffza \xffzb \xffzc"},
        {"zrange k 0 1;zrank k a", "head \xffza 0..1+0"},
        {"zrevrange k 0 9;zrem k a b;zrange k 0 9 rev", "head \xffza \xffzb -10..-1+2"},
        {"zpopmin k 3;zpopmax k", "head 0..2+0 -1..-1+3"},
        {"zrange k x 1;zrange k 0 1 wrong", "head"},
        {"zrange k 0 -1", "all but times"},
        {"zrangebyscore k -inf inf", "all but times"},
        {"zrange k 0 1;zscan k 0", "all but times"},
        {"set k v get", "all"},
        {"ttl k;incr k", "all"},
        {"get k;hgetall k", "all but times"},
        {"get k;ttl k", "all"},
    };
    CASES_RUN (cases, s_choose);
}

Test (fast_path, other_quorums_need_a_read)
{
    static const options_t cases[] = {{.timeout_ms = 3000, .w = 1},
                                      {.timeout_ms = 3000, .r = 3},
                                      {.timeout_ms = 3000, .quorum = CW_QUORUM_EACH},
                                      {.timeout_ms = 999}};
    EACH_ROW (row, cases) {
        s_choose_with ("set k v", row);
        cases_expect ("a SET", "head");
    }
}
