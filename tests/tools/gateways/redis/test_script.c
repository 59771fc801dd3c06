/*  test_script.c - scripts in their sandbox: how values are converted, and what is refused. */
#include "redis_rig.h"

#define EVAL(source) "EVAL \"" source "\" 1 k"
#define INCR "redis.call('incr', KEYS[1]) "

Test (script, converts_values_as_redis_does)
{
    static const redis_case_t cases[] = {
        {"", EVAL ("return 3.9"), ":3", ""},
        {"", EVAL ("return -3.9"), ":-3", ""},
        {"", EVAL ("return {true, false, 'a', {1}, nil, 2}"), "*4 :1 $-1 $1 a *1 :1", ""},
        {"", EVAL ("return nil"), "$-1", ""},
        {"", EVAL ("return {KEYS[1], ARGV[1], #ARGV}") " x y", "*3 $1 k $1 x :2", ""},
        {"", "EVAL 'return {#KEYS, ARGV[1]}' 0 x", "*2 :0 $1 x", ""},
        {"", EVAL ("return redis.status_reply('FINE')"), "+FINE", ""},
        {"", EVAL ("return redis.error_reply('MY fault')"), "-MY fault", ""},
        {"", EVAL ("return redis.error_reply('fault')"), "-ERR fault", ""},
        {"", EVAL ("return redis.sha1hex('')"), "$40 da39a3ee5e6b4b0d3255bfef95601890afd80709", ""},
        {"", EVAL ("return redis.call('get', KEYS[1]) == false"), ":1", ""},
        {"a=1", EVAL ("return redis.call('hmget', KEYS[1], 'z', 'a')"), "*2 $-1 $1 1", ""},
        {"=v", EVAL ("return redis.call('type', KEYS[1]).ok"), "$6 string", ""},
        {"=5", EVAL ("return redis.call('decrby', KEYS[1], 2) * 2"), ":6", "add -2"},
    };
    REDIS_RIG_RUN (cases);
}

Test (script, an_error_keeps_earlier_writes)
{
    static const redis_case_t cases[] = {
        {"", EVAL (INCR "error('no')"), "-ERR ...no...", "add 1"},
        {"", EVAL (INCR "redis.call('hlen', KEYS[1])"), WRONG_TYPE "...", "add 1"},
        {"=v", EVAL ("return #redis.pcall('incr', KEYS[1]).err"), ":43", ""},
        {"", EVAL ("redis.call('get')"), "-ERR Wrong number of args ...", ""},
        {"", EVAL ("redis.call('get', {})"), "-ERR Lua redis lib command arguments must ...", ""},
        {"", EVAL ("return ("), "-ERR Error compiling script...", ""},
        {"", EVAL ("x = 1"), "-ERR ...", ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (script, a_refused_script_stores_nothing)
{
    static const redis_case_t cases[] = {
        {"", EVAL (INCR "redis.call('get', 'other')"), REFUSED, ""},
        {"", EVAL (INCR "redis.pcall('lpush', KEYS[1], 1)"), REFUSED, ""},
        {"", EVAL (INCR "redis.pcall('set', KEYS[1], string.rep('x', 25))"), REFUSED, ""},
        {"", EVAL (INCR "return cjson.encode(1)"), REFUSED, ""},
        {"", EVAL (INCR "return string.find('a', 'a')"), REFUSED, ""},
        {"", EVAL (INCR "return {double = 1.5}"), REFUSED, ""},
        {"", EVAL (INCR "return #string.rep('x', 17 * 2^20)"), REFUSED, ""},
        {"", EVAL (INCR "while true do end"), REFUSED, ""},
        {"", EVAL (INCR "local t = {} t[1] = t return t"), REFUSED, ""},
        {"+1", "INCR k\n" EVAL (INCR "return cjson") "\nGET k", ":2 " REFUSED " $1 2", "add 1"},
    };
    REDIS_RIG_RUN (cases);
}
