/*  node_order.c - see node_order.h. */
#include "node_order.h"

#include <stdio.h>
#include <string.h>

#include "client/client.h"
#include "messages/minmax.h"

#define COMPARED_COUNT 16u

typedef enum {
    TIER_GIVEN,
    TIER_LEARNED,
    TIER_EJECTED,
    TIER_CONNECTING, /* a learned member that is not ready yet */
    TIER_UNRESPONSIVE,
    TIER_FOREIGN,
} tier_t;

/*  Ranks are compared member by member, and the smallest wins. */
typedef struct {
    uint8_t asked;
    uint8_t tier;
    uint8_t failing;
    uint8_t remote;
    uint8_t slow;
    uint8_t failed; /* in place of a slow node: it has not served since its last failure */
    uint8_t no_home;
    uint8_t not_given;
    uint8_t unconnected;
} rank_t;

static bool s_is_remote (const cw_client_t *client, size_t node)
{
    const link_t *link = &client->links[node];
    if (link->member.listed)
        return link->member.remote;
    for (size_t i = 0; link->region[0] && i < client->given; i++)
        if (client->links[i].region[0])
            return strcmp (client->links[i].region, link->region) != 0;
    return false;
}

bool node_order_is_local (const cw_client_t *client, size_t node)
{
    return strcmp (client->links[0].region, client->links[node].region) == 0;
}

bool node_order_is_unused_spare (const cw_client_t *client, size_t node)
{
    return node >= client->spares && node < 2 * client->spares &&
           link_connection_id (&client->links[node]) == 0;
}

node_reach_t node_order_reach (const cw_client_t *client)
{
    node_reach_t reach = NODES_ALL_REFUSE;
    for (size_t i = 0; i < client->count; i++) {
        const link_t *link = &client->links[i];
        bool is_given = i < client->given && !node_order_is_unused_spare (client, i);
        if ((!is_given && link_connection_id (link) == 0) || link->health.foreign)
            continue;
        zmtp_status_t status = link_status (link);
        if (status.is_refused || status.stage == ZMTP_REFUSED)
            continue;
        if (!node_health_is_unresponsive (&link->health))
            return NODES_ONE_RESPONDS;
        reach = NODES_ALL_SILENT;
    }
    return reach;
}

uint64_t node_order_bit (node_choice_t choice, size_t link)
{
    size_t node = link < choice.link_count ? link % choice.node_count
                                           : choice.node_count + link - choice.link_count;
    return UINT64_C (1) << (node % 64);
}

bool node_order_needs_members (const cw_client_t *client, uint64_t now_ms)
{
    for (size_t i = 0; i < client->given; i++)
        if (link_state (&client->links[i], now_ms) < NODE_EJECTED)
            return false;
    return true;
}

static bool s_is_candidate (const cw_client_t *client, node_choice_t choice, size_t index,
                            uint64_t now_ms)
{
    const link_t *link = &client->links[index];
    if (index < choice.link_count)
        return true;
    if (!link->member.listed || link_state (link, now_ms) >= NODE_UNRESPONSIVE)
        return false;
    return (choice.spills && !link->member.remote) || node_order_needs_members (client, now_ms);
}

static tier_t s_tier (const link_t *link, bool learned, uint64_t now_ms)
{
    node_state_t state = link_state (link, now_ms);
    if (state >= NODE_UNRESPONSIVE)
        return state == NODE_FOREIGN ? TIER_FOREIGN : TIER_UNRESPONSIVE;
    if (learned && !link->member.ready)
        return TIER_CONNECTING;
    if (state == NODE_EJECTED)
        return TIER_EJECTED;
    return learned ? TIER_LEARNED : TIER_GIVEN;
}

static rank_t s_rank (const cw_client_t *client, node_choice_t choice, size_t index,
                      uint64_t now_ms)
{
    const link_t *link = &client->links[index], *first = &client->links[choice.first];
    bool leaves_slow = outlier_is_slow (&first->health.outlier, now_ms);
    return (rank_t){.asked = (choice.asked & node_order_bit (choice, index)) != 0,
                    .tier = (uint8_t) s_tier (link, index >= choice.link_count, now_ms),
                    .failing = node_health_is_backing_off (&link->health, now_ms),
                    .remote = s_is_remote (client, index),
                    .slow = outlier_is_slow (&link->health.outlier, now_ms) ||
                            (leaves_slow && node_order_is_unused_spare (client, index)),
                    .failed = leaves_slow && node_health_has_failed (&link->health),
                    .no_home = choice.homes && !(choice.homes & node_order_bit (choice, index)),
                    .not_given = index >= client->given,
                    .unconnected = !choice.connects && link_connection_id (link) == 0};
}

size_t node_order_choose (const cw_client_t *client, node_choice_t choice, uint64_t now_ms)
{
    static const rank_t perfect;
    size_t chosen = choice.first %= choice.link_count;
    rank_t best = s_rank (client, choice, chosen, now_ms);
    for (size_t i = 1; i < MAX_OF (choice.link_count, choice.members_end); i++) {
        size_t index = i < choice.link_count ? (choice.first + i) % choice.link_count : i;
        if (memcmp (&best, &perfect, sizeof best) == 0)
            break;
        if (!s_is_candidate (client, choice, index, now_ms))
            continue;
        const rank_t rank = s_rank (client, choice, index, now_ms);
        if (memcmp (&rank, &best, sizeof best) < 0) {
            best = rank;
            chosen = index;
        }
    }
    return chosen;
}

bool node_order_has_other (const cw_client_t *client, node_choice_t choice, size_t link,
                           uint64_t now_ms)
{
    uint64_t passed = choice.asked | node_order_bit (choice, link);
    for (size_t i = 0; i < MAX_OF (choice.link_count, choice.members_end); i++)
        if (!(passed & node_order_bit (choice, i)) && s_is_candidate (client, choice, i, now_ms) &&
            s_tier (&client->links[i], i >= choice.link_count, now_ms) <= TIER_EJECTED &&
            (choice.after_id == 0 || client->links[i].watch.answered_id > choice.after_id))
            return true;
    return false;
}

void node_order_report (cw_client_t *client, struct dispatch *job, const link_t *link,
                        const char *reason)
{
    client->traffic.failovers++;
    if (!client->log)
        return;
    char sentence[LIMIT_ENDPOINT_BYTES + CALL_MESSAGE_CHARS + 64];
    snprintf (sentence, sizeof sentence, "%s: %s; for a while it is asked after the other nodes",
              link->endpoint, reason);
    client->log (client, job, sentence);
}

bool node_order_timed (cw_client_t *client, size_t node, unsigned class, uint32_t took_ms,
                       uint64_t now_ms)
{
    link_t *link = &client->links[node];
    outlier_t *others[COMPARED_COUNT];
    size_t count = 0;
    for (size_t i = 0; i < client->given && count < COMPARED_COUNT; i++) {
        link_t *other = &client->links[i];
        if (other->digest != link->digest && link_state (other, now_ms) <= NODE_SLOW &&
            !node_order_is_unused_spare (client, i) &&
            (!other->region[0] || strcmp (other->region, link->region) == 0))
            others[count++] = &other->health.outlier;
    }
    return outlier_take (&link->health.outlier, others, count, class, took_ms, now_ms);
}

void node_order_served (cw_client_t *client, size_t node, bytes_t region)
{
    link_t *link = &client->links[node];
    uint64_t now_ms = link->answered_us / 1000;
    node_health_observe (&link->health, SEEN_SUCCESS, now_ms);
    if (region.size > 0 && region.size < sizeof link->region) {
        memcpy (link->region, region.data, region.size);
        link->region[region.size] = 0;
    }
    const node_health_t *current = &client->links[client->current].health;
    bool was_slow = outlier_was_slow (&current->outlier, now_ms);
    if (node < client->given && (!was_slow || node_health_has_failed (current)))
        client->current = node_order_is_local (client, node) ? node : 0;
}
