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
        {"", EVAL (INCR "return cmsgpack.pack(1)"), REFUSED, ""},
        {"", EVAL (INCR "pcall(redis.call, 'get', 'other')"), REFUSED, ""},
        {"", EVAL (INCR "return {double = 1.5}"), REFUSED, ""},
        {"", EVAL (INCR "return #string.rep('x', 17 * 2^20)"), REFUSED, ""},
        {"", EVAL (INCR "while true do end"), REFUSED, ""},
        {"", EVAL (INCR "local t = {} t[1] = t return t"), REFUSED, ""},
        {"+1", "INCR k\n" EVAL (INCR "return struct") "\nGET k", ":2 " REFUSED " $1 2", "add 1"},
    };
    REDIS_RIG_RUN (cases);
}

#define LIST(command) "local h = redis.call('" command "', KEYS[1]) "
#define ALL LIST ("hgetall")
#define EACH(step) ALL "local t = {} for i = 1, #h, 2 do local k, v = h[i], h[i + 1] " step " end "
#define ORDER "-NOPERM this script depends on the order of a hash's fields..."
#define ABC "a=1 b=2 c=3"
#define TWELVE ABC " d=4 e=5 f=6 g=7 h=8 i=9 j=10 k=11 l=12"

Test (script, one_that_depends_on_the_order_of_a_hash_is_refused_and_stores_nothing)
{
    static const redis_case_t cases[] = {
        {"last=18 tokens=4", EVAL (ALL "redis.call('hset', KEYS[1], 'tokens', h[2] - 1)"), ORDER,
         ""},
        {ABC, EVAL (ALL "return h[4]"), ORDER, ""},
        {"a=0 b=2 c=2", EVAL (ALL "return h[4] == '0'"), ORDER, ""},
        {"a=1 b=1 c=1 d=1 e=0", EVAL (ALL "return h[4]"), ORDER, ""},
        {TWELVE " m=13", EVAL (ALL "return h[14]"), ORDER, ""},
        {ABC, EVAL (LIST ("hkeys") "return h[2]"), ORDER, ""},
        {ABC, EVAL (LIST ("hvals") "return h[2]"), ORDER, ""},
        {ABC, EVAL ("return redis.pcall('HSCAN', KEYS[1], 0)[2][4]"), ORDER, ""},
        {ABC, EVAL ("return redis.call('hrandfield', KEYS[1], 3)[2]"), ORDER, ""},
        {ABC, EVAL ("return redis.call('hrandfield', KEYS[1], 9, 'withvalues')[4]"), ORDER, ""},
        {"a=1 b=2", EVAL (ALL "return {h[2], h[4]}"), ORDER, ""},
        {"a=1 b=2", EVAL (ALL "return {'b', h[2], 'a', h[4]}"), ORDER, ""},
        {"a=1 b=2", EVAL (ALL "return cjson.encode{b = h[2], a = h[4]}"), ORDER, ""},
        {"a=1 b=2", EVAL (ALL "redis.call('hset', KEYS[1], 'b', h[2], 'a', h[4])"), ORDER, ""},
        {"a=1 b=2", EVAL (ALL "redis.call('expire', KEYS[1], h[2])"), ORDER, ""},
        {"a=1 b=2", EVAL (ALL "return {cjson.encode{n = h[2]}, cjson.encode{n = h[4]}}"), ORDER,
         ""},
        {"a=1 b=2", EVAL (ALL "redis.call('hdel', KEYS[1], h[1])"), ORDER, ""},
        {"a=1 b=x", EVAL (ALL "return h[2] + 1"), ORDER, ""},
        {"a=1 b=2", EVAL (ALL "return {err = h[1]}"), ORDER, ""},
        {"", EVAL ("redis.call('hset', KEYS[1], 'b', 1, 'a', 2) " ALL "return h[2]"), ORDER, ""},
        {ABC, "HINCRBY k a 1\n" EVAL (ALL "redis.call('del', KEYS[1]) return h[1]") "\nHLEN k",
         ":2 " ORDER " :3", "add a 1"},
    };
    REDIS_RIG_RUN (cases);
}

Test (script, one_that_ignores_the_order_of_a_hash_works)
{
    static const redis_case_t cases[] = {
        {"a=1", EVAL (ALL "return h[2]"), "$1 1", ""},
        {"a=1 b=2", EVAL (ALL "return h"), "*4 $1 a $1 1 $1 b $1 2", ""},
        {"a=1 b=2", EVAL (LIST ("hvals") "h[3] = 7 return {5, h}"), "*2 :5 *3 $1 1 $1 2 :7", ""},
        {ABC, EVAL ("return redis.call('hscan', KEYS[1], 0)"), "*2 $1 0 *6 $1 a ...", ""},
        {ABC, EVAL (EACH ("t[k] = v") "return redis.call('hincrby', KEYS[1], 'a', t.c)"), ":4",
         "add a 3"},
        {ABC, EVAL (EACH ("if v > '1' then t[#t + 1] = k t[#t + 1] = v * 2 end") "return t"),
         "*4 $1 b :4 $1 c :6", ""},
        {"1=2 2=1 3=5", EVAL (EACH ("t[i] = k + 0 t[i + 1] = v") "return t"), "*6 :1 $1 2 ...", ""},
        {ABC, EVAL (EACH ("t[#t + 1] = {v, k}") "return t"), "*3 *2 $1 1 $1 a ...", ""},
        {ABC, EVAL (EACH ("t[#t + 1] = k .. '=' .. v") "return t"), "*3 $3 a=1 ...", ""},
        {ABC, EVAL (LIST ("hvals") "table.sort(h) return table.concat(h)"), "$3 123", ""},
        {"a=0.1 b=0.2 c=0.3",
         EVAL (
             EACH ("t.sum = (t.sum or 0) + v") "return redis.call('hset', KEYS[1], 'sum', t.sum)"),
         ":1", "put sum 0.6..."},
        {TWELVE, EVAL (EACH ("t[k] = v") "return cjson.encode(t)"), "$100 {...}", ""},
        {TWELVE, EVAL (EACH ("t[k] = v") "return 'x' .. cjson.encode{t, 1}"), "$105 x[{...},1]",
         ""},
        {TWELVE, EVAL (EACH ("t[k] = v") "h = {} for k in pairs(t) do h[#h + 1] = k end return h"),
         "*12 ...", ""},
        {ABC, EVAL (EACH ("t[#t + 1] = cjson.encode{id = k, qty = v}") "return t"), "*3 ...", ""},
        {ABC, EVAL (ALL "return cjson.encode(h)"), "$25 [\"a\",\"1\",\"b\",\"2\",\"c\",\"3\"]", ""},
        {ABC, EVAL (ALL "return {math.random(1e9), redis.call('time')}"), "*2 :...", ""},
        {TWELVE, EVAL (ALL "return redis.call('hrandfield', KEYS[1], 5)"), "*5 ...", ""},
        {ABC, EVAL (ALL "redis.call('hincrby', KEYS[1], 'a', 1) error('no')"), "-ERR ...no",
         "add a 1"},
        {"a=1 b=2", EVAL (ALL "return cjson.encode{'a', 'b'} .. cjson.encode{'b', 'a'}"),
         "$18 [\"a\",\"b\"][\"b\",\"a\"]", ""},
        {ABC, EVAL (ALL "h.all = h return h"), "*6 ...", ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (script, gets_a_small_set_of_integers_by_number)
{
    static const redis_case_t cases[] = {
        {"#-1 #-5 #10 #9", EVAL (LIST ("smembers") "return h"), "*4 $2 -5 $2 -1 $1 9 $2 10", ""},
        {"#10 #19 #2 #9", EVAL ("return redis.call('sscan', KEYS[1], 0, 'match', '*9')[2]"),
         "*2 $1 9 $2 19", ""},
        {"#10 #9 #a", EVAL (LIST ("smembers") "return h[1]"), "$2 10", ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (script, selects_only_its_own_database)
{
    static const redis_case_t cases[] = {
        {"", EVAL ("redis.pcall('SELECT', 0) return " INCR), ":1", "add 1"},
        {"", "EVAL \"return redis.call('select', '0')\" 0", "+OK", ""},
        {"", EVAL (INCR "redis.pcall('select', 1)"), REFUSED, ""},
        {"", EVAL ("return redis.pcall('select', 16)"), "-ERR DB index is out of range", ""},
        {"", EVAL ("return redis.pcall('select', 'x')"), "-ERR value is not an integer ...", ""},
        {"", EVAL ("return redis.pcall('select')"), "-ERR Wrong number of args ...", ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (script, leaves_nothing_to_the_next)
{
    static const redis_case_t cases[] = {
        {"", EVAL ("math.floor = math.ceil return math.floor(7.5)"), ":8", ""},
        {"", EVAL ("return math.floor(7.5)"), ":7", ""},
        {"", EVAL ("mine = 1"), "-ERR ...readonly table", ""},
        {"", EVAL ("function math.round(x) return math.floor(x + .5) end return math.round(7.5)"),
         ":8", ""},
        {"", EVAL ("return type(math.round)"), "$3 nil", ""},
        {"", EVAL ("unpack = unpack or table.unpack return unpack{3}"), ":3", ""},
        {"", EVAL ("type, KEYS, string.len = 4, {5}, nil return type + KEYS[1]"), ":9", ""},
        {"", EVAL ("redis.call = type error('after the change')"), "-ERR ...the change", ""},
        {"", EVAL ("return type(KEYS):len() + #KEYS + (redis.call == type and 1 or 0)"), ":6", ""},
        {"",
         EVAL ("for _, t in ipairs{redis, math, string, table, bit, cjson} do "
               "assert(not pcall(table.insert, t, 1) and t[1] == nil) t.a = 1 end"),
         "$-1", ""},
        {"", EVAL ("return redis.a or math.a or string.a or ('').a or table.a or bit.a or cjson.a"),
         "$-1", ""},
        {"", EVAL ("cjson.encode_max_depth(1)"), REFUSED, ""},
        {"", EVAL ("KEYS.a, ARGV.a = 1, 1") " secret", "$-1", ""},
        {"", EVAL ("return {#ARGV, KEYS.a or ARGV.a or math.floor(7.5)}"), "*2 :0 :7", ""},
        {"", EVAL ("math.randomseed(5) return math.random(1e6)"), ":524840", ""},
        {"", EVAL ("math.randomseed(5)"), "$-1", ""},
        {"",
         EVAL ("return math.random(1e6) == 524840 and math.random(-5, 5) == -2 and "
               "math.floor(math.random() * 1e6) == 788599"),
         "$-1", ""},
    };
    REDIS_RIG_RUN (cases);
}

#define A_TIMES(count) "local s = ('a'):rep(" #count ") "

Test (script, a_search_is_judged_by_its_steps)
{
    static const redis_case_t cases[] = {
        {"", EVAL (A_TIMES (200) "return s:find('a*b')"), "$-1", ""},
        {"", EVAL (A_TIMES (1e4) "return s:find('a*b')"), REFUSED, ""},
        {"", EVAL (A_TIMES (1e4) "return s:find('a*b', -9)"), "$-1", ""},
        {"", EVAL (A_TIMES (1e4) "return s:find('^a*b')"), "$-1", ""},
        {"", EVAL (A_TIMES (1e4) "return ('^' .. s):gmatch('^a*a*b')"), REFUSED, ""},
        {"", EVAL (A_TIMES (1e4) "return ('b' .. s):gmatch('a-b')"), REFUSED, ""},
        {"", EVAL (A_TIMES (1e4) "return #('b' .. s):gsub('a-b', '', 1)"), ":10000", ""},
        {"", EVAL (A_TIMES (1e4) "return ('b' .. s):gsub('a-b', '')"), REFUSED, ""},
        {"", EVAL (A_TIMES (3000) "return s:find('[]*]%*[^]%]*]b')"), "$-1", ""},
        {"", EVAL (A_TIMES (1e4) "return s:match('%bab')"), REFUSED, ""},
        {"", EVAL (A_TIMES (3000) "return #s:match('(a*)%1')"), ":1500", ""},
        {"", EVAL (A_TIMES (1e4) "return s:match('(a*)%1b')"), REFUSED, ""},
        {"", EVAL (A_TIMES (1e4) "return s:gsub('a*%f[b]', '')"), REFUSED, ""},
        {"", EVAL (A_TIMES (3000) "return s:gsub('(b*)', ('%1'):rep(1e4))"), REFUSED, ""},
        {"", EVAL (A_TIMES (3e4) "return #s:match('[^,]+$')"), ":30000", ""},
        {"", EVAL (A_TIMES (1e4) "return (s .. ','):match('[^,]+$')"), REFUSED, ""},
        {"", EVAL (A_TIMES (1e5) "return (s .. s .. 'b'):find(s .. 'b')"), ":100001", ""},
        {"", EVAL (A_TIMES (1e4) "return #(s .. '<b>'):match('<(.-)>')"), ":1", ""},
        {"", EVAL ("return ('1700000000.123456:-12.5'):match(':(-?%d+%.?%d*)(-?%d*%.?%d*)')"),
         "$5 -12.5", ""},
        {"", EVAL (A_TIMES (3000) "return s:find('^%w*a[a-c]*a%D*:')"), REFUSED, ""},
        {"", EVAL (A_TIMES (3000) "return s:find('^()a*:?(.*):?[%l]*:')"), REFUSED, ""},
        {"", EVAL (A_TIMES (30) "return s:find(('a?'):rep(30) .. s)"), REFUSED, ""},
        {"", EVAL ("return (''):find(('a*'):rep(1e6))"), REFUSED, ""},
        {"", EVAL (A_TIMES (1e4) "return s:find('a*[b')"), "-ERR ...malformed pattern...", ""},
        {"", EVAL (A_TIMES (1e4) "return s:find('a*%2')"), "-ERR ...invalid capture...", ""},
        {"", EVAL (A_TIMES (1e4) "return s:find('a*)')"), "-ERR ...invalid pattern capture", ""},
        {"", EVAL ("return ('a'):find(('()'):rep(33))"), "-ERR ...too many captures", ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (script, libraries_stay_within_the_limits)
{
    static const redis_case_t cases[] = {
        {"", EVAL (A_TIMES (262142) "return #cjson.decode(cjson.encode(s))"), ":262142", ""},
        {"", EVAL (A_TIMES (262143) "return cjson.encode(s)"), REFUSED, ""},
        {"", EVAL (A_TIMES (262145) "return cjson.decode(s)"), REFUSED, ""},
        {"", EVAL ("local t = {} for i = 1, 60 do t = {t, t} end cjson.encode(t)"), REFUSED, ""},
        {"", EVAL ("local t = {} t[1] = t cjson.encode(t)"), "-ERR ...nesting (1001)", ""},
        {"",
         EVAL ("local s, t = '[' .. ('{},'):rep(5e4) .. '1]', {} "
               "for i = 1, 9 do t[i] = cjson.decode(s) end"),
         REFUSED, ""},
        {"", EVAL ("pcall(cjson.decode, '{') return #('x'):rep(17 * 2^20)"), REFUSED, ""},
        {"", EVAL (INCR "pcall(string.rep, 'x', 17 * 2^20) return 1"), REFUSED, ""},
        {"", EVAL (INCR "while true do pcall(function () while true do end end) end"), REFUSED, ""},
        {"", EVAL ("return bit.tohex(255, -2^31)"), "$8 000000FF", ""},
    };
    REDIS_RIG_RUN (cases);
}
