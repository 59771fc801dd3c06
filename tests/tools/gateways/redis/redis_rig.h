/*  redis_rig.h - runs a command line on the copy of a key, and shows its reply and its write.
 *
 *  The key is a list of words:
 *
 *      =10  =10+5  +5    a string: a value, a value with a count, only a count
 *      a=1  a=1+5  a+5   a field of a hash
 *      #a  ^a=1+5  ^a+5  a member of a set (#), or of a sorted set (^)
 *      *999              the read has left out so many fields of a hash
 *      ~7                the string was written at this time
 *      @5000             the key expires in so many ms; it is now RIG_NOW_MS
 *
 *  The reply is RESP2 with a blank for each CRLF. The replies in the tables are those of Redis 7.0,
 *  except for NOPERM and the differences in redis.md. The write lists its changes, and then
 *  `for MS`, `until MS`, `persist` or `keep_ttl`. It is empty if nothing would be stored.
 */
#ifndef CARTWHEEL_REDIS_RIG_H
#define CARTWHEEL_REDIS_RIG_H

#include "tests/tools/cases.h"
#include "tools/gateways/redis/commands/verb.h"

constexpr int64_t RIG_NOW_MS = 4'000'000'000'000;
constexpr uint64_t RIG_VALUE_BYTES = 24; /* the setting limits/value */

#define WRONG_TYPE "-WRONGTYPE Operation against a key holding the wrong kind of value"
#define NO_INTEGER "-ERR value is not an integer or out of range"
#define SYNTAX "-ERR syntax error"
#define REFUSED "-NOPERM ..."

/*  A key has two more words. `!5000` lets the field before it expire in so many ms. If the first
 *  word is `<`, a member of the cluster runs the previous release. */
typedef struct {
    const char *key;
    const char *commands; /* inline commands of one batch, with a LF between them */
    const char *replies;
    const char *write;
} redis_case_t;

/*  `adjust` is NULL, or is called with the copy before its write is made. */
void redis_rig_run (const redis_case_t *cases, size_t count, void (*adjust) (key_copy_t *key));
#define REDIS_RIG_RUN(table) redis_rig_run (table, COUNT_OF (table), NULL)

/*  Returns the reply to a get of such a key. codec_clear frees it. */
get_reply_t redis_rig_read (const char *key);
/*  Returns the changes and the expiry time of a write, as a string from the heap. */
char *redis_rig_show_changes (const request_t *write);

#endif
