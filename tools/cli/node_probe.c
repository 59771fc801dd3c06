/*  node_probe.c - see node_probe.h. */
#include "node_probe.h"

#include <stdlib.h>
#include <string.h>

#include "client/transport/channel.h"
#include "client/clock.h"
#include "client/routing/directory.h"
#include "connect.h"
#include "messages/endpoint.h"
#include "messages/memory.h"

constexpr uint64_t LOOK_MS = 20;
constexpr uint64_t GIVEN_MS = 200; /* A probe tries only the given nodes for this time. */
#define PROBES_COUNT (3 * (size_t) LOGIN_NODES_COUNT)
constexpr uint64_t GREETING_BYTES = 64;
#define MECHANISM_AT 12u

/*  The greeting of ZMTP 3.0 (ZeroMQ RFC 23). */
static const char s_greeting[GREETING_BYTES] = "\xff\0\0\0\0\0\0\0\1\x7f\3\0CURVE";

/*  Returns the received part of the node's greeting. A node names its mechanism only after it is
 *  greeted. It logs no refused client for a whole greeting without a handshake. `greeted` is the
 *  number of the last connection that got one. */
static bytes_t s_exchange_greetings (channel_t *channel, uint64_t *greeted)
{
    if (!channel_open (channel))
        return (bytes_t){0};
    if (*greeted != channel_connection_id (channel)) {
        *greeted = channel_connection_id (channel);
        channel_write (channel, bytes_view (s_greeting, GREETING_BYTES), (bytes_t){0});
    }
    return channel_peek (channel, GREETING_BYTES);
}

/*  Makes a channel to each address that a login may use, and returns their number. The `given`
 *  nodes come first, then their spare ports, and then other members. */
static size_t s_new_channels (const options_t *options, uint16_t spare, channel_t **channels,
                              size_t *given)
{
    size_t count = 0;
    char spares[LOGIN_NODES_COUNT][ENDPOINT_TEXT_BYTES] = {0};
    char *list = memory_string (options->endpoints), *state = NULL;
    for (char *word = strtok_r (list, " ", &state); word && count < LOGIN_NODES_COUNT;
         word = strtok_r (NULL, " ", &state))
        if ((channels[count] = channel_new (word)))
            endpoint_shift (bytes_text (word), spare, spares[count++]);
    free (list);
    *given = count;
    for (size_t i = 0; spare > 0 && i < *given; i++)
        count += (channels[count] = channel_new (spares[i])) != NULL;
    if (!options->directory)
        return count;
    const directory_members_t known = directory_members (options->directory);
    for (size_t i = 0; i < known.count && count < PROBES_COUNT; i++)
        count += (channels[count] = channel_new (known.entries[i].endpoint)) != NULL;
    return count;
}

bool node_probe (const options_t *options, uint16_t spare)
{
    channel_t *channels[PROBES_COUNT];
    uint64_t greeted[PROBES_COUNT] = {0}, began_ms = clock_now_ms ();
    size_t given, count = s_new_channels (options, spare, channels, &given);
    bool found = false;
    while (!found && clock_now_ms () < began_ms + (uint64_t) options->timeout_ms) {
        struct pollfd items[PROBES_COUNT];
        size_t tried = clock_now_ms () < began_ms + GIVEN_MS ? given : count;
        for (size_t i = 0; i < tried; i++) {
            bytes_t its = s_exchange_greetings (channels[i], &greeted[i]);
            bool whole = its.size >= GREETING_BYTES;
            found |= whole && its.data[0] == 0xff &&
                     memcmp (its.data + MECHANISM_AT, "CURVE", sizeof "CURVE") == 0;
            items[i] = whole ? (struct pollfd){.fd = -1} : channel_pollfd (channels[i]);
        }
        poll (items, tried, found ? 0 : LOOK_MS);
    }
    while (count > 0)
        channel_destroy (&channels[--count]);
    return found;
}
