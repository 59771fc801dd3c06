/*  right_cluster.c - see right_cluster.h. */
#include "right_cluster.h"

#include "core/hash.h"

constexpr uint64_t WAIT_US = 30'000'000;
/* A gateway has skipped a stranger this long after it has asked there. */
constexpr uint64_t SKIP_US = 5'000'000;

static uint64_t s_cluster (const node_t *node)
{
    return node->up ? node->actors[ROLE_GOSSIP].cluster : 0;
}

/*  Returns a bit for each node that runs in the cluster. With 0, those are the silent nodes. */
static uint32_t s_nodes (const sim_t *sim, uint64_t cluster)
{
    uint32_t nodes = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        nodes |= (uint32_t) (s_cluster (&sim->nodes[i]) == cluster) << i;
    return nodes;
}

/*  Returns the cluster's place among the avoided ones, or else the first free place. */
static size_t s_place (const sim_gateway_t *gateway, uint64_t cluster)
{
    size_t place = 0;
    while (place + 1 < GATEWAY_AVOIDED_COUNT && gateway->served.avoided[place] != 0 &&
           gateway->served.avoided[place] != cluster)
        place++;
    return place;
}

static void s_avoid (sim_gateway_t *gateway, uint64_t cluster)
{
    gateway->served.avoided[s_place (gateway, cluster)] = cluster;
}

void right_cluster_watch (sim_gateway_t *gateway)
{
    const sim_t *sim = gateway->sim;
    if (gateway->given == 0)
        return;
    if (gateway->served.cluster != 0 && s_nodes (sim, gateway->served.cluster) != 0)
        gateway->served.alive_us = sim->now_us;
    else
        gateway->served.stranger = 0;
    if (gateway->served.stranger != 0 && sim->now_us >= gateway->served.stranger_us + SKIP_US)
        s_avoid (gateway, gateway->served.stranger);
    uint32_t answering = gateway->given & ~s_nodes (sim, 0);
    for (size_t i = 0; gateway->served.cluster == 0 && i < sim->plan.nodes_count; i++)
        if ((answering >> i & 1) && (answering & ~s_nodes (sim, s_cluster (&sim->nodes[i]))))
            gateway->served.split = true;
}

/*  Returns why the gateway may not turn to this cluster, or NULL. */
static const char *s_objection (const sim_gateway_t *gateway, uint64_t cluster, uint64_t name)
{
    const sim_t *sim = gateway->sim;
    uint32_t others = gateway->given & ~s_nodes (sim, cluster);
    if (others == gateway->given)
        return "no given address leads there";
    if (gateway->served.cluster == 0)
        return gateway->served.split && others ? "its addresses have led to two clusters" : NULL;
    if (s_nodes (sim, gateway->served.cluster) != 0)
        return "its own cluster runs";
    if (others == 0)
        return NULL;
    if (others & ~s_nodes (sim, 0))
        return "an address leads to a third cluster";
    if (name != gateway->served.name)
        return "an address is silent, and the name differs";
    if (gateway->served.avoided[s_place (gateway, cluster)] == cluster)
        return "an address is silent, and it has left or skipped that cluster";
    return sim->now_us < gateway->served.alive_us + WAIT_US ? "it has not waited for 30 s" : NULL;
}

void right_cluster_sent (sim_gateway_t *gateway, const node_t *node, bytes_t frame)
{
    request_t request;
    uint64_t cluster = s_cluster (node);
    if (gateway->given == 0 || cluster == 0 || cluster == gateway->served.cluster ||
        codec_decode (&request_schema, frame, &request, NULL) != 0)
        return;
    bool keyed = HAS (request, &request, key);
    codec_clear (&request_schema, &request);
    if ((gateway->given >> node->index & 1) && gateway->served.stranger != cluster) {
        gateway->served.stranger = cluster;
        gateway->served.stranger_us = gateway->sim->now_us;
    }
    if (!keyed)
        return;
    uint64_t name = hash_bytes (bytes_text (node->settings.cluster));
    const char *objection = s_objection (gateway, cluster, name);
    if (objection != NULL)
        sim_fail (gateway->sim, "right-cluster",
                  "gateway%u turns to the cluster of node%zu, but %s", gateway->index + 1,
                  node->index + 1, objection);
    s_avoid (gateway, gateway->served.cluster);
    gateway->served.stranger = 0;
    gateway->served.cluster = cluster;
    gateway->served.name = name;
}
