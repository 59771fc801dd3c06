/*  test_on_strings.c - the commands on a string or a count. */
#include "redis_rig.h"

#define OVERFLOW "-ERR increment or decrement would overflow"
#define BAD_TIME(command) "-ERR invalid expire time in '" command "' command"

Test (on_strings, counters)
{
    static const redis_case_t cases[] = {
        {"", "INCR k", ":1", "add 1"},
        {"", "DECR k", ":-1", "add -1"},
        {"=10", "INCR k", ":11", "add 1"},
        {"=10", "DECR k", ":9", "add -1"},
        {"=10+5", "INCRBY k 7", ":22", "add 7"},
        {"=10+5", "DECRBY k 7", ":8", "add -7"},
        {"+5", "INCRBY k -7", ":-2", "add -7"},
        {"+5", "DECRBY k -7", ":12", "add 7"},
        {"+5", "INCR k\nINCR k\nDECRBY k 5\nGET k", ":6 :7 :2 $1 2", "add -3"},
        {"+5 @5000", "INCR k\nPTTL k", ":6 :5000", "add 1"},
        {"=x", "INCR k", NO_INTEGER, ""},
        {"=01", "INCR k", NO_INTEGER, ""},
        {"=", "DECR k", NO_INTEGER, ""},
        {"=1", "INCRBY k 1.5", NO_INTEGER, ""},
        {"=9223372036854775806", "INCR k", ":9223372036854775807", "add 1"},
        {"=9223372036854775807", "INCR k", OVERFLOW, ""},
        {"=-9223372036854775808", "DECR k", OVERFLOW, ""},
        {"", "DECRBY k -9223372036854775808", "-ERR decrement would overflow", ""},
        {"", "INCRBY k 9007199254740992", ":9007199254740992", "add 9007199254740992"},
        {"", "INCRBY k 9007199254740993", REFUSED, ""},
        {"", "DECRBY k 9007199254740993", REFUSED, ""},
        {"a=1", "INCR k", WRONG_TYPE, ""},
        {"#a", "DECRBY k x", NO_INTEGER, ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_strings, reads)
{
    static const redis_case_t cases[] = {
        {"", "GET k", "$-1", ""},
        {"=milk", "get k", "$4 milk", ""},
        {"=", "GET k", "$0", ""},
        {"=10+5", "GET k", "$2 15", ""},
        {"+-5", "GET k", "$2 -5", ""},
        {"a=1", "GET k", WRONG_TYPE, ""},
        {"", "STRLEN k", ":0", ""},
        {"=99+1", "STRLEN k", ":3", ""},
        {"#a", "STRLEN k", WRONG_TYPE, ""},
        {"=abcdef", "GETRANGE k 1 3", "$3 bcd", ""},
        {"=abcdef", "GETRANGE k 2 2", "$1 c", ""},
        {"=abcdef", "GETRANGE k -3 -1", "$3 def", ""},
        {"=abcdef", "GETRANGE k -100 100", "$6 abcdef", ""},
        {"=abcdef", "GETRANGE k 0 -100", "$1 a", ""},
        {"=abcdef", "GETRANGE k 3 2", "$0", ""},
        {"=abcdef", "GETRANGE k -50 -100", "$0", ""},
        {"=abcdef", "GETRANGE k 6 9", "$0", ""},
        {"", "GETRANGE k 0 -1", "$0", ""},
        {"=abcdef", "GETRANGE k 0 x", NO_INTEGER, ""},
        {"a=1", "GETRANGE k 0 1", WRONG_TYPE, ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_strings, a_set_replaces_the_key_and_its_expiry)
{
    static const redis_case_t cases[] = {
        {"", "SET k v", "+OK", "delete, put v persist"},
        {"=1+2 @5000", "SET k v\nGET k\nTTL k", "+OK $1 v :-1", "delete, put v persist"},
        {"a=1", "SET k v\nTYPE k", "+OK +string", "delete, put v persist"},
        {"", "SET k v EX 10", "+OK", "delete, put v for 10000"},
        {"", "SET k v px 10", "+OK", "delete, put v for 10"},
        {"", "SET k v EXAT 4000000010", "+OK", "delete, put v until 4000000010000"},
        {"", "SET k v PXAT 4000000000010", "+OK", "delete, put v until 4000000000010"},
        {"=old", "SET k v PXAT 1\nGET k", "+OK $-1", "delete"},
        {"=old @5000", "SET k v KEEPTTL\nPTTL k", "+OK :5000", "put v keep_ttl"},
        {"a=1 @5000", "SET k v KEEPTTL", "+OK", "delete, put v until 4000000005000"},
        {"", "SETEX k 10 v", "+OK", "delete, put v for 10000"},
        {"", "PSETEX k 10 v", "+OK", "delete, put v for 10"},
        {"", "SET k v EX 0", BAD_TIME ("set"), ""},
        {"", "SET k v EX 9223372036854775807", BAD_TIME ("set"), ""},
        {"", "SETEX k -1 v", BAD_TIME ("setex"), ""},
        {"", "SET k v EX x", NO_INTEGER, ""},
        {"", "SET k v EX", SYNTAX, ""},
        {"", "SET k v EX 1 PX 1", SYNTAX, ""},
        {"", "SET k v EX 1 KEEPTTL", SYNTAX, ""},
        {"", "SET k v PERSIST", SYNTAX, ""},
        {"", "SET k v soon", SYNTAX, ""},
        {"", "SET k 123456789012345678901234", "+OK", "delete, put 1...4 persist"},
        {"", "SET k 1234567890123456789012345", REFUSED, ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_strings, conditions)
{
    static const redis_case_t cases[] = {
        {"", "SET k v NX", "+OK", "delete, put v persist"},
        {"#a", "SET k v NX", "$-1", ""},
        {"", "SET k v XX", "$-1", ""},
        {"=old", "SET k v XX PX 7", "+OK", "delete, put v for 7"},
        {"", "SET k v NX XX", SYNTAX, ""},
        {"=old", "SET k v GET", "$3 old", "delete, put v persist"},
        {"=old", "SET k v NX GET", "$3 old", ""},
        {"a=1", "SET k v GET", WRONG_TYPE, ""},
        {"", "SETNX k v", ":1", "delete, put v persist"},
        {"=old", "SETNX k v", ":0", ""},
        {"", "GETSET k v", "$-1", "delete, put v persist"},
        {"=1+2 @5000", "GETSET k v", "$1 3", "delete, put v persist"},
        {"=old", "GETDEL k\nGET k", "$3 old $-1", "delete"},
        {"", "GETDEL k", "$-1", ""},
        {"a=1", "GETDEL k", WRONG_TYPE, ""},
        {"", "APPEND k cd", ":2", "put cd"},
        {"=ab @5000", "APPEND k cd", ":4", "put abcd keep_ttl"},
        {"=1+2", "APPEND k 0\nINCR k", ":2 :31", "put 30, add 1"},
        {"=12345678901234567890", "APPEND k 12345", REFUSED, ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_strings, getex)
{
    static const redis_case_t cases[] = {
        {"=v @5000", "GETEX k", "$1 v", ""},
        {"=v", "GETEX k EX 10", "$1 v", "expire for 10000"},
        {"=v", "GETEX k PXAT 4000000000010", "$1 v", "expire until 4000000000010"},
        {"=v", "GETEX k EXAT 1", "$1 v", "delete"},
        {"=v @5000", "GETEX k PERSIST", "$1 v", "persist"},
        {"=v", "GETEX k PERSIST", "$1 v", ""},
        {"", "GETEX k EX 0", "$-1", ""},
        {"=v", "GETEX k EX 0", BAD_TIME ("getex"), ""},
        {"=v", "GETEX k KEEPTTL", SYNTAX, ""},
        {"#a", "GETEX k", WRONG_TYPE, ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_strings, floats)
{
    static const redis_case_t cases[] = {
        {"", "INCRBYFLOAT k 10.50", "$4 10.5", "put 10.5"},
        {"=10+1 @5000", "INCRBYFLOAT k 0.1", "$4 11.1", "put 11.1 keep_ttl"},
        {"=5.0e3", "INCRBYFLOAT k 2e2\nINCR k", "$4 5200 :5201", "put 5200, add 1"},
        {"=0", "INCRBYFLOAT k -1e-30", "$1 0", "put 0"},
        {"=v", "INCRBYFLOAT k 1", "-ERR value is not a valid float", ""},
        {"", "INCRBYFLOAT k nan", "-ERR value is not a valid float", ""},
        {"", "INCRBYFLOAT k inf", "-ERR increment would produce NaN or Infinity", ""},
        {"", "INCRBYFLOAT k 1e30", REFUSED, ""},
        {"a=1", "INCRBYFLOAT k x", WRONG_TYPE, ""},
    };
    REDIS_RIG_RUN (cases);
}

/*  An INCR that races with INCRBYFLOAT leaves such a key. */
Test (on_strings, a_counter_adds_to_a_fraction)
{
    static const redis_case_t cases[] = {
        {"=10.5+3", "GET k\nINCR k", "$4 13.5 " NO_INTEGER, ""},
        {"=10.5+3", "INCRBYFLOAT k 0.5", "$2 14", "put 14"},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_strings, a_write_may_depend_on_the_value)
{
    static const redis_case_t cases[] = {
        {"=a @5000", "SET k b IFEQ a", "+OK", "delete, put b persist"},
        {"=a", "SET k b ifeq a PX 10 GET", "$1 a", "delete, put b for 10"},
        {"=10+5", "SET k b IFEQ 15", "+OK", "delete, put b persist"},
        {"=a", "SET k b IFEQ ab\nSET k b IFEQ nx GET\nSET k b IFEQ ifne", "$-1 $1 a $-1", ""},
        {"", "SET k b IFEQ ''\nDELIFEQ k ''\nDELEX k IFEQ ''", "$-1 :0 :0", ""},
        {"=a", "DELIFEQ k b\nDELEX k IFEQ b", ":0 :0", ""},
        {"=a", "DELIFEQ k a\nEXISTS k", ":1 :0", "delete"},
        {"=a", "DELEX k ifeq a", ":1", "delete"},
        {"a=1", "SET k b IFEQ 1", WRONG_TYPE, ""},
        {"a=1", "DELIFEQ k 1", WRONG_TYPE, ""},
        {"a=1", "DELEX k IFEQ 1", WRONG_TYPE, ""},
        {"=a", "SET k b IFEQ", SYNTAX, ""},
        {"=a", "SET k b IFEQ a XX", SYNTAX, ""},
        {"=a", "GETEX k IFEQ a", SYNTAX, ""},
        {"=a", "DELEX k NX XX", SYNTAX, ""},
        {"=a", "SET k b IFNE c", "-NOPERM ...'IFNE'...", ""},
        {"=a", "SET k b EX 1 IFDNE 0", "-NOPERM ...'IFDNE'...", ""},
        {"=a", "DELEX k IFDEQ 0", "-NOPERM ...'IFDEQ'...", ""},
        {"=a", "DELEX k", "-NOPERM ...DEL", ""},
    };
    REDIS_RIG_RUN (cases);
}

Test (on_strings, setrange)
{
    static const redis_case_t cases[] = {
        {"=hello @5000", "SETRANGE k 1 a", ":5", "put hallo keep_ttl"},
        {"=10+5", "SETRANGE k 1 00", ":3", "put 100"},
        {"=ab", "SETRANGE k 4 c\nSTRLEN k", ":5 :5", "put ab"}, /* The rig ends at the NUL. */
        {"", "SETRANGE k 99 ''\nEXISTS k", ":0 :0", ""},
        {"", "SETRANGE k -1 a", "-ERR offset is out of range", ""},
        {"", "SETRANGE k 24 a", REFUSED, ""},
        {"", "SETRANGE k 9223372036854775807 a", "-ERR string exceeds maximum ...", ""},
        {"#a", "SETRANGE k 0 ''", WRONG_TYPE, ""},
    };
    REDIS_RIG_RUN (cases);
}
