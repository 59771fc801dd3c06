/*  test_on_expiry.c - the commands on the expiry time of a key, and TYPE. */
#include "redis_rig.h"

Test (on_expiry, sets_the_time)
{
    static const redis_case_t cases[] = {
        {"=v", "EXPIRE k 10", ":1", "expire for 10000"},
        {"a=1", "PEXPIRE k 10", ":1", "expire for 10"},
        {"#a", "EXPIREAT k 4000000010", ":1", "expire until 4000000010000"},
        {"+1", "PEXPIREAT k 4000000000001", ":1", "expire until 4000000000001"},
        {"", "EXPIRE k 10", ":0", ""},
        {"=v", "EXPIRE k 0\nTYPE k", ":1 +none", "delete"},
        {"=v", "PEXPIRE k -1", ":1", "delete"},
        {"=v", "EXPIRE k 999999999", ":1", "expire for 315360000000"}, /* ten years */
        {"=v", "EXPIRE k 9223372036854775807", "-ERR invalid expire time in 'expire' command", ""},
        {"=v", "EXPIRE k soon", NO_INTEGER, ""},
        {"=v @5000", "PERSIST k\nTTL k", ":1 :-1", "persist"},
        {"=v", "PERSIST k", ":0", ""},
        {"", "PERSIST k", ":0", ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_expiry, conditions)
{
    static const redis_case_t cases[] = {
        {"=v", "EXPIRE k 9 NX", ":1", "expire for 9000"},
        {"=v @5000", "EXPIRE k 9 NX", ":0", ""},
        {"=v", "EXPIRE k 9 XX", ":0", ""},
        {"=v @5000", "EXPIRE k 9 xx", ":1", "expire for 9000"},
        {"=v", "EXPIRE k 9 GT", ":0", ""},
        {"=v @5000", "EXPIRE k 9 GT", ":1", "expire for 9000"},
        {"=v @5000", "EXPIRE k 1 GT", ":0", ""},
        {"=v @5000", "EXPIRE k 5 GT\nEXPIRE k 5 LT", ":0 :0", ""},
        {"=v", "EXPIRE k 9 LT", ":1", "expire for 9000"},
        {"=v @5000", "EXPIRE k 9 LT", ":0", ""},
        {"=v @5000", "EXPIRE k 1 XX LT", ":1", "expire for 1000"},
        {"=v", "EXPIRE k 1 XX LT", ":0", ""},
        {"=v", "EXPIRE k 1 NX GT", "-ERR NX and XX, GT or LT options at the same time are ...", ""},
        {"=v", "EXPIRE k 1 GT LT", "-ERR GT and LT options at the same time are not ...", ""},
        {"=v", "EXPIRE k 1 GE", "-ERR Unsupported option GE", ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_expiry, reads)
{
    static const redis_case_t cases[] = {
        {"", "TTL k\nPTTL k\nEXPIRETIME k\nPEXPIRETIME k", ":-2 :-2 :-2 :-2", ""},
        {"=v", "TTL k\nPTTL k\nEXPIRETIME k\nPEXPIRETIME k", ":-1 :-1 :-1 :-1", ""},
        {"=v @5499", "TTL k\nPTTL k", ":5 :5499", ""},
        {"a=1 @5500", "TTL k", ":6", ""},
        {"#a @5000", "EXPIRETIME k\nPEXPIRETIME k", ":4000000005 :4000000005000", ""},
        {"", "TYPE k", "+none", ""},
        {"+1", "TYPE k", "+string", ""},
        {"a+1", "TYPE k", "+hash", ""},
        {"#a", "TYPE k", "+set", ""},
    };
    REDIS_RIG_RUN (cases);
}
