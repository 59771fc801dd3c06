/*  memory_budget.c - see memory_budget.h. */
#include "memory_budget.h"

#include "core/memory_share.h"
#include "messages/minmax.h"

#define USUAL_SHARE 8u                  /* each new size counts for an eighth of the average */
#define USUAL_MAX (1u << 20)            /* larger states say nothing about the next one */
constexpr uint64_t PAGE_BYTES = 65'536; /* of a page of keys */
#define MANY_REQUESTS 8u                /* a client with so many requests in progress leaves ... */
#define OTHERS_SHARE 4u                 /* ... a fourth of the budget to others */

static uint64_t s_oversized_bytes (const coordinator_t *self)
{
    return memory_share (self->memory_bytes, LIMIT_GATHERED_BYTES) / 4;
}

static uint64_t s_expected (const coordinator_t *self, const operation_t *operation)
{
    uint64_t value = operation_writes (operation) ? operation->write.value.size : 0;
    /* clang-format off */
    switch (operation->op) {
    case OP_GET: return self->rule.r * self->usual_bytes;
    case OP_INSPECT: return self->rule.n * self->usual_bytes;
    case OP_PUT: case OP_DELETE: case OP_ADD:
        return MAX_OF (self->usual_bytes, value);
    case OP_KEYS: return self->rule.r * PAGE_BYTES;
    default: return 0;
    }
    /* clang-format on */
}

bool memory_budget_admit (const coordinator_t *self, operation_t *operation, const event_t *event)
{
    operation->kept = event->frame.size;
    operation->expected = event->frame.size + s_expected (self, operation);
    uint64_t max = memory_share (self->memory_bytes, LIMIT_IN_FLIGHT_BYTES);
    if (event->unanswered >= MANY_REQUESTS)
        max -= max / OTHERS_SHARE;
    return self->bytes == 0 || self->bytes + operation->expected <= max;
}

/*  Charges the larger of what the operation holds and what it is expected to hold. */
static void s_charge (coordinator_t *self, operation_t *operation)
{
    uint64_t bytes = MAX_OF (operation->kept, operation->expected);
    bool oversized = operation->kept > s_oversized_bytes (self);
    self->oversized_count += oversized;
    self->oversized_count -= operation->oversized;
    operation->oversized = oversized;
    if (bytes > s_oversized_bytes (self))
        bytes = s_oversized_bytes (self);
    self->bytes += bytes - operation->bytes; /* the difference may be negative */
    operation->bytes = bytes;
}

void memory_budget_open (coordinator_t *self, operation_t *operation)
{
    s_charge (self, operation);
}

bool memory_budget_request (coordinator_t *self, operation_t *operation, uint64_t bytes)
{
    operation->key_bytes = MAX_OF (bytes, operation->key_bytes);
    uint64_t usual = MIN_OF (bytes, USUAL_MAX);
    self->usual_bytes += (usual + USUAL_SHARE - 1) / USUAL_SHARE;
    self->usual_bytes -= self->usual_bytes / USUAL_SHARE;
    uint64_t kept = operation->kept + bytes;
    bool oversized = kept > s_oversized_bytes (self);
    uint64_t charge = oversized ? s_oversized_bytes (self) : kept;
    uint64_t more = charge > operation->bytes ? charge - operation->bytes : 0;
    bool only = !oversized || operation->oversized || self->oversized_count == 0;
    if (only && self->bytes + more <= memory_share (self->memory_bytes, LIMIT_GATHERED_BYTES))
        return true;
    operation->out_of_room = true;
    return false;
}

void memory_budget_add (coordinator_t *self, operation_t *operation, uint64_t bytes)
{
    operation->kept += bytes;
    s_charge (self, operation);
}

void memory_budget_settle (coordinator_t *self, operation_t *operation)
{
    operation->expected = 0;
    s_charge (self, operation);
}

void memory_budget_close (coordinator_t *self, operation_t *operation)
{
    operation->kept = operation->expected = 0;
    s_charge (self, operation);
}

void memory_budget_keep (coordinator_t *self, operation_t *operation, bytes_t *place,
                         bytes_t *bytes)
{
    *place = bytes_take (bytes);
    if (place->owner == BYTES_ALONE && place->size >= BYTES_SHARED_MIN)
        *place = bytes_own_to_share (place->data, place->size); /* No message then copies it. */
    memory_budget_add (self, operation, place->size);
}

void memory_budget_drop (coordinator_t *self, operation_t *operation, bytes_t *place)
{
    operation->kept -= place->size;
    s_charge (self, operation);
    bytes_clear (place);
}

bool memory_budget_is_half_full (const coordinator_t *self)
{
    return self->bytes > memory_share (self->memory_bytes, LIMIT_IN_FLIGHT_BYTES) / 2 ||
           self->operations_count > self->settings.in_flight_count / 2;
}
