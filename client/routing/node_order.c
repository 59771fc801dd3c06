/*  node_order.c - see node_order.h. */
#include "node_order.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "silence.h"

#define NODE_ORDER_AVOID_MS 500u
#define NODE_ORDER_DOUBLINGS 5u /* 16 s */
#define COMPARED_COUNT 16u

bool node_order_is_avoided (const cw_client_t *client, size_t node, uint64_t now_ms)
{
    return now_ms < client->links[node].avoided_until_ms;
}

static bool s_is_remote (const cw_client_t *client, size_t node)
{
    const char *region = client->links[node].region;
    for (size_t i = 0; region[0] && i < client->given; i++)
        if (client->links[i].region[0])
            return strcmp (client->links[i].region, region) != 0;
    return false;
}

bool node_order_is_local (const cw_client_t *client, size_t node)
{
    return strcmp (client->links[0].region, client->links[node].region) == 0;
}

uint64_t node_order_bit (size_t node)
{
    return UINT64_C (1) << (node % 64);
}

/*  A token's spare port is closed, except during a change of the secret. */
static bool s_is_unused_spare (const cw_client_t *client, size_t node)
{
    return node >= client->spares && node < 2 * client->spares &&
           link_number (&client->links[node]) == 0;
}

size_t node_order_choose (const cw_client_t *client, node_choice_t choice, uint64_t now_ms)
{
    size_t chosen = choice.first % choice.links;
    bool leaves_slow = outlier_is_shunned (&client->links[chosen].outlier, now_ms);
    unsigned best = 0;
    for (size_t i = 0; i < choice.links && best < 511; i++) {
        size_t index = (choice.first + i) % choice.links;
        const link_t *link = &client->links[index];
        bool slow = outlier_is_shunned (&link->outlier, now_ms) ||
                    (leaves_slow && s_is_unused_spare (client, index));
        unsigned merit = 256u * !silence_holds (client, link) +
                         128u * !(choice.asked & node_order_bit (index % choice.nodes)) +
                         64u * !node_order_is_avoided (client, index, now_ms) +
                         32u * !s_is_remote (client, index) + 16u * !slow +
                         8u * !(leaves_slow && link->failures > 0) +
                         4u * (!client->direct || link->home == client->traffic.requests) +
                         2u * (index < client->given) +
                         (choice.connects || link_number (link) != 0);
        if (merit > best) {
            best = merit;
            chosen = index;
        }
    }
    return chosen;
}

void node_order_avoid (link_t *link, uint64_t now_ms)
{
    link->avoided_until_ms = now_ms + ((uint64_t) NODE_ORDER_AVOID_MS << link->failures);
    if (link->failures < NODE_ORDER_DOUBLINGS)
        link->failures++;
}

static void s_report (cw_client_t *client, const link_t *link, const char *reason)
{
    client->traffic.failovers++;
    if (!client->log)
        return;
    char sentence[LIMIT_ENDPOINT_BYTES + CALL_MESSAGE_CHARS + 64];
    snprintf (sentence, sizeof sentence, "%s: %s; for a while it is asked after the other nodes",
              link->endpoint, reason);
    client->log (client->log_argument, sentence);
}

void node_order_failed (cw_client_t *client, size_t node, const char *reason, uint64_t now_ms)
{
    link_t *link = &client->links[node];
    node_order_avoid (link, now_ms);
    /* Otherwise a dead node would count as the quickest one for ever. */
    const outlier_t *current = &client->links[client->current].outlier;
    for (size_t i = 0; i < OUTLIER_CLASSES; i++)
        link->outlier.mean_ms[i] = MAX (link->outlier.mean_ms[i], current->mean_ms[i]);
    s_report (client, link, reason);
}

void node_order_timed (cw_client_t *client, size_t node, unsigned class, uint32_t took_ms,
                       uint64_t now_ms)
{
    link_t *link = &client->links[node];
    outlier_t *others[COMPARED_COUNT];
    size_t count = 0;
    for (size_t i = 0; i < client->given && count < COMPARED_COUNT; i++) {
        link_t *other = &client->links[i];
        if (other->digest != link->digest && !node_order_is_avoided (client, i, now_ms) &&
            !silence_holds (client, other) && !s_is_unused_spare (client, i) &&
            (!other->region[0] || strcmp (other->region, link->region) == 0))
            others[count++] = &other->outlier;
    }
    uint64_t until_ms = link->outlier.shunned_until_ms;
    outlier_take (&link->outlier, others, count, class, took_ms, now_ms);
    if (link->outlier.shunned_until_ms != until_ms)
        s_report (client, link, "slow answers");
}

void node_order_served (cw_client_t *client, size_t node, bytes_t region)
{
    link_t *link = &client->links[node];
    link->avoided_until_ms = 0;
    link->failures = 0;
    if (!link->failover.away) /* The reply to `status` may come later than this one. */
        link->failover =
            (link_failover_t){.asked = link->failover.asked, .asked_ms = link->failover.asked_ms};
    if (!link->failover.away && region.size > 0 && region.size < sizeof link->region) {
        memcpy (link->region, region.data, region.size);
        link->region[region.size] = 0;
    }
    const link_t *current = &client->links[client->current];
    bool returns =
        current->failures == 0 && outlier_was_shunned (&current->outlier, link->answered_us / 1000);
    if (node < client->given && !returns)
        client->current = node_order_is_local (client, node) ? node : 0;
}
