/*  test_connection.c - for how long a gateway that stops serves a connection. */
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
