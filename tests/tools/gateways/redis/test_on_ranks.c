/*  test_on_ranks.c - the commands on the order of a sorted set. */
#include "redis_rig.h"

/*  In the order of their scores, the members are d, b, c, a. */
#define FOUR "^a=1+8 ^b=2 ^c+2 ^d=-inf"

Test (on_ranks, ranges)
{
    static const redis_case_t cases[] = {
        {FOUR, "zrange k 0 -1", "*4 $1 d $1 b $1 c $1 a", ""},
        {FOUR, "zrevrange k -9 1 withscores", "*4 $1 a $1 9 $1 c $1 2", ""},
        {FOUR, "zrange k 3 9223372036854775807 rev", "*1 $1 d", ""},
        {FOUR, "zrange k 4 5\nzrange k 0 -5\nzrange k 2 1", "*0 *0 *0", ""},
        {FOUR, "zrangebyscore k (-inf 2", "*2 $1 b $1 c", ""},
        {FOUR, "zrevrangebyscore k +inf -inf limit 1 2", "*2 $1 c $1 b", ""},
        {FOUR, "zrange k 9 (2 byscore rev limit 0 -2", "*1 $1 a", ""},
        {FOUR, "zrangebyscore k 0 9 limit -1 1", "*0", ""},
        {FOUR, "zcount k 2 2\nzcount k 2 (2\nzcount k 9 2", ":2 :0 :0", ""},
        {FOUR, "zrank k c\nzrevrank k c\nzrank k e", ":2 :1 $-1", ""},
        {FOUR, "zscan k 0 match [ad]", "*2 $1 0 *4 $1 d $4 -inf $1 a $1 9", ""},
        {"", "zrange k 0 -1\nzscan k 0\nzpopmin k", "*0 *2 $1 0 *0 *0", ""},
        {"=1", "zcount k 1 x", "-ERR min or max is not a float", ""},
        {"=1", "zrange k 0 1", WRONG_TYPE, ""},
        {"", "zrange k 0 1 limit 0 1", SYNTAX ", LIMIT ...", ""},
        {"", "zrevrange k 0 1 byscore", SYNTAX, ""},
        {"", "zrange k - + bylex", REFUSED, ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_ranks, removals)
{
    static const redis_case_t cases[] = {
        {FOUR, "zremrangebyrank k 0 -3", ":2", "delete ^b, delete ^d"},
        {FOUR, "zremrangebyscore k (2 inf", ":1", "delete ^a"},
        {FOUR, "zremrangebyscore k 3 4", ":0", ""},
        {FOUR, "zremrangebyrank k 0 -1\ntype k", ":4 +none",
         "delete, delete ^a, delete ^b, delete ^c, delete ^d"},
        {FOUR, "zpopmax k 2", "*4 $1 a $1 9 $1 c $1 2", "delete ^a, delete ^c"},
        {FOUR, "zpopmin k\nzpopmin k 0", "*2 $1 d $4 -inf *0", "delete ^d"},
        {FOUR, "zpopmin k -1", "-ERR value is out of range, must be positive", ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_ranks, the_order_follows_the_changes_of_a_batch)
{
    static const redis_case_t cases[] = {
        {"^a=1 ^b=2", "zrank k a\nzincrby k 5 a\nzadd k 3 c 0 d 4 e\nzrem k b\nzrange k 0 -1",
         ":0 $1 6 :3 :1 *4 $1 d $1 c $1 e $1 a",
         "delete ^b, add ^a 5, put ^c 3, put ^d 0, put ^e 4"},
        {"^a=1", "zrank k a\ndel k\nzadd k 1 b\nzrange k 0 -1", ":0 :1 :1 *1 $1 b",
         "delete, put ^b 1"},
        {"^a=1 ^b=2",
         "zrank k a\neval \"redis.call('zpopmin', 'k') redis.call('get', 'other')\" 1 k\n"
         "zrange k 0 -1",
         ":0 " REFUSED " *2 $1 a $1 b", ""},
    };
    REDIS_RIG_RUN (cases);
}
