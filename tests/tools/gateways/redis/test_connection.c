/*  test_connection.c - how a connection ends, also when its gateway stops. */
#include "batcher_rig.h"

#define ECHO "a> ECHO 1 | a< $1 1 | "

Test (connection, a_stop_lets_a_client_finish)
{
    static const batcher_case_t cases[] = {
        {"the next command", ECHO "stops | +400 | a> ECHO 2 | a< $1 2"},
        {"but no later one", ECHO "stops | +400 | " ECHO "+200 | a> ECHO 3"},
        {"nor one after a long silence", ECHO "+600 | stops | a> ECHO 2"},
        {"a slow command", "a> GET k | -> get k | stops | +2900 | <- none | a< $-1"},
        {"a transaction", "a> MULTI | a< +OK | stops | +1500 | a> ECHO 1 | a< +QUEUED | +1500 | "
                          "a> EXEC | a< *1 $1 1 | a> ECHO 2"},
        {"but not a forgotten one", "a> MULTI | a< +OK | stops | +2100 | a> EXEC"},
        {"half a command", ECHO "a> *2\r\n$4\r\nECHO\r | stops | +1500 | a> $1\r\n2\r | a< $1 2"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (connection, ends_after_its_last_reply)
{
    static const batcher_case_t cases[] = {
        {"after QUIT, when the client closes",
         "a> QUIT\nECHO 1 | a< +OK | connections 1 | a> ECHO 2 | a leaves | +1 | connections 0"},
        {"or after five seconds", "a> QUIT | a< +OK | +4000 | a> ECHO 1 | connections 1 | +1000 | "
                                  "a> ECHO 2 | connections 0"},
        {"after a malformed request",
         "a> *x\r | a< -ERR Protocol error... | a> ECHO 1 | a leaves | +1 | connections 0"},
        {"after the end of its input",
         "a> GET k | -> get k | a half-closes | +500 | connections 1 | <- =v | a< $1 v | "
         "connections 0"},
        {"a stop waits for no silent client", ECHO "stops | +1000 | connections 0"},
        {"but for one whose input was discarded", "a> QUIT\nECHO 1 | a< +OK | stops | +1000 | "
                                                  "connections 1 | a leaves | +1 | connections 0"},
    };
    BATCHER_RIG_RUN (cases);
}

#define SENTINEL "--sentinel 127.0.0.1:1 | " ECHO "a is a sentinel's | "
#define SUBSCRIBES SENTINEL "a> SUBSCRIBE c | a< *3 $9 subscribe... | "

Test (connection, is_closed_by_the_gateway)
{
    static const batcher_case_t cases[] = {
        {"a client that is sent away gets its reply",
         "a> GET k | -> get k | +500 | sends away | <- =v | a< $1 v | a> ECHO 1"},
        {"a new one stays for a moment", ECHO "sends away | a> ECHO 2 | a< $1 2"},
        {"one on the Sentinel's port does not", SENTINEL "sends away | connections 0"},
        {"the largest one is evicted, and its command ends without a reply",
         "a> GET k | -> get k | b> ECHO 1 | b< $1 1 | a is huge | connections 2 | <- =v | "
         "connections 1 | b> ECHO 2 | b< $1 2"},
        {"a subscriber gets events", SUBSCRIBES "publishes | a< *3 $7 message $1 c $5 event"},
        {"but none after its QUIT", SUBSCRIBES "a> QUIT | a< +OK | publishes | connections 1"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (connection, auth_waits_for_the_check_of_its_token)
{
    static const batcher_case_t cases[] = {
        {"a proven token", "users | a> AUTH known\nECHO 1 | a< +OK $1 1"},
        {"a new one", "users | a> AUTH new\nECHO 1 | +500 | token proven | a< +OK $1 1"},
        {"a client that leaves before",
         "users | a> ECHO 1 | a< -NOAUTH... | a leaves | connections 0"},
    };
    BATCHER_RIG_RUN (cases);
}
