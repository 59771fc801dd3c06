/*  test_on_several.c - the commands on several keys, as a script runs them on its one key. */
#include "redis_rig.h"

Test (on_several, one_key)
{
    static const redis_case_t cases[] = {
        {"a=1 @5000", "DEL k\nTTL k", ":1 :-2", "delete"},
        {"=v", "UNLINK k k", ":1", "delete"},
        {"", "DEL k", ":0", ""},
        {"#a", "EXISTS k k", ":2", ""},
        {"", "EXISTS k", ":0", ""},
        {"=1+1", "MGET k k", "*2 $1 2 $1 2", ""},
        {"a=1", "MGET k", "*1 $-1", ""},
        {"#a @5000", "MSET k 1 k 2", "+OK", "delete, put 2 persist"},
        {"", "MSET k 1 k", "-ERR wrong number of arguments for 'mset' command", ""},
        {"", "MSET k 1 k 1234567890123456789012345", REFUSED, ""},
        {"", "MSETNX k 1 k 2\nGET k", ":1 $1 2", "delete, put 2 persist"},
        {"#a", "MSETNX k 1", ":0", ""},
        {"", "MSETNX k 1 k", "-ERR wrong number of arguments for 'msetnx' command", ""},
        {"#a", "SUNION k k\nSINTER k k\nSDIFF k\nSDIFF k k", "*1 $1 a *1 $1 a *1 $1 a *0", ""},
        {"=v", "SDIFF k k", WRONG_TYPE, ""},
    };
    REDIS_RIG_RUN (cases);
}
