/*  rings.c - see rings.h. */
#include "rings.h"

#include "core/ring.h"
#include "messages/memory.h"
#include "messages/minmax.h"

static member_t s_member (feed_t *feed, size_t node)
{
    char text[] = "node1";
    text[4] = (char) ('0' + node);
    char endpoint[] = "tcp://10.0.0.1:7103";
    endpoint[13] = (char) ('0' + node);
    return (member_t){.node = node,
                      .name = bytes_copy (text, 5),
                      .gossip = bytes_copy (endpoint, sizeof endpoint - 1),
                      .peer = bytes_copy ("tcp://10.0.0.1:7102", 19),
                      .weight = 1,
                      .state = MEMBER_UP,
                      .version = 1 + feed_byte (feed) % 2,
                      .boots = 1,
                      .nonce = node == 1 ? FEED_NONCE : 1000 + node,
                      .reachable = true};
}

static slot_t s_slot (feed_t *feed, size_t members, bool wild, uint32_t partition, uint8_t slot)
{
    uint8_t choice = wild ? feed_byte (feed) : 0;
    slot_t row = {.partition = partition,
                  .slot = slot,
                  .version = 1u + choice / 64,
                  .owner = (partition + slot) % members + 1,
                  .phase = choice % 4 < 3 ? choice % 4 : SLOT_READY};
    if (choice % 16 == 15)
        row.owner = feed_byte (feed) % (members + 2);
    return row;
}

void rings_fill (feed_t *feed, const settings_t *settings, size_t members, bool wild,
                 snapshot_t *snapshot)
{
    snapshot->identity = (identity_t){.cluster = 99,
                                      .cluster_name = bytes_copy ("demo", 4),
                                      .node = 1,
                                      .node_name = bytes_copy ("node1", 5),
                                      .partitions = settings->partitions,
                                      .n = settings->n,
                                      .policy = settings->policy,
                                      .boots = 1};
    snapshot->settled = snapshot->heard = !wild || feed_byte (feed) % 2;
    snapshot->members.items = memory_new (members, sizeof (member_t));
    snapshot->members.count = members;
    for (size_t i = 0; i < members; i++) {
        member_t *member = &snapshot->members.items[i];
        *member = s_member (feed, i + 1);
        if (wild && feed_byte (feed) % 8 == 0)
            member->state = feed_byte (feed) % (MEMBER_REMOVED + 1);
    }
    uint32_t filled = (uint32_t) MIN_OF (settings->n, members);
    snapshot->slots.items = memory_new (settings->partitions * filled, sizeof (slot_t));
    for (uint32_t p = 0; p < settings->partitions; p++)
        for (uint32_t s = 0; s < filled; s++)
            snapshot->slots.items[snapshot->slots.count++] =
                s_slot (feed, members, wild, p, (uint8_t) s);
    snapshot->version = ring_sum (snapshot);
}
