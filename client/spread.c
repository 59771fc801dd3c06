/*  spread.c - see spread.h. */
#include "spread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client.h"
#include "client/routing/directory.h"
#include "messages/memory.h"

/*  Returns a random number below `count`. */
static size_t s_draw (size_t count)
{
    uint8_t bytes[CW_PUT_ID_BYTES];
    cw_put_id (bytes);
    return (bytes[0] + 256u * bytes[1]) % count;
}

void spread_shuffle (credentials_t *token)
{
    char *copy = memory_string (token->nodes), *state = nullptr, *words[LIMIT_TOKEN_NODES_COUNT];
    size_t count = 0;
    for (char *word = strtok_r (copy, " ", &state); word; word = strtok_r (nullptr, " ", &state)) {
        size_t place = count < token->local ? s_draw (count + 1) : count;
        words[count] = word;
        words[count++] = words[place];
        words[place] = word;
    }
    for (size_t i = 0, used = 0; i < count; i++)
        used += (size_t) snprintf (token->nodes + used, sizeof token->nodes - used, "%s%s",
                                   i > 0 ? " " : "", words[i]);
    free (copy);
}

void spread_take_status (cw_client_t *client, const status_reply_t *status)
{
    bool has_left;
    const member_status_t *first = directory_own_row (status, &has_left);
    bool moves = client->spreads_later && client->current == 0 && first;
    client->spreads_later = false;
    size_t candidates = 1;
    for (size_t node = 1; moves && node < client->given - client->spares; node++)
        for (size_t i = 0; i < status->members.count; i++) {
            const member_status_t *member = &status->members.items[i];
            if (bytes_equal (member->client, bytes_text (client->links[node].endpoint)) &&
                member->reachable && bytes_equal (member->state, bytes_text ("up")) &&
                bytes_equal (member->region, first->region) && s_draw (++candidates) == 0)
                client->current = node;
        }
}
