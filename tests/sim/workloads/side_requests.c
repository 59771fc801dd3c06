/*  side_requests.c - see side_requests.h. */
#include "side_requests.h"

#include "messages/memory.h"

void side_requests_use_majority (const sim_t *sim, request_t *request, bool writes)
{
    GIVE (request, request, strict, true);
    GIVE (request, request, quorum, bytes_text ("each"));
    if (sim->plan.first_n == 0 && writes)
        GIVE (request, request, w, sim->plan.settings.n / 2u + 1);
    else if (sim->plan.first_n == 0)
        GIVE (request, request, r, sim->plan.settings.n / 2u + 1);
}

void side_requests_limit (const sim_t *sim, const node_t *node, request_t *request)
{
    GIVE (request, request, until,
          (sim->now_us + node->ahead_us) / 1000 + node->settings.timeout_ms);
}

letter_t *side_requests_letter (const request_t *request, uint64_t number, size_t bytes)
{
    uint8_t connection[sizeof number];
    bytes_write_number (connection, number, bytes);
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
    (void) codec_encode (&request_schema, request, &buffer);
    letter_t *letter = letter_new (ROLE_COORDINATOR);
    letter->client = bytes_copy (connection, bytes);
    letter->frame = buffer_take (&buffer);
    return letter;
}

uint64_t side_requests_pace_us (const sim_t *sim)
{
    const scenario_t *plan = &sim->plan;
    return (plan->mean_think_us + plan->rest_us / 32 + 5000) / plan->clients_count;
}
