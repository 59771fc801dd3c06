/*  disputes.c - see disputes.h. */
#include "disputes.h"

#include <stdlib.h>

#include "actors/coordinator/load/memory_budget.h"
#include "actors/coordinator/load/paths.h"
#include "actors/coordinator/load/pings.h"
#include "rpc.h"
#include "core/key/view.h"
#include "fence.h"
#include "messages/memory.h"
#include "messages/minmax.h"

/*  So many keys are read at a time. The first ones show how large the states are. */
#define WINDOW_MIN 4u
#define WINDOW_MAX 32u
constexpr uint64_t WINDOW_BYTES = 1 << 20; /* of one owner's states */

/* After this time, a page that has got past its first key is sent. */
constexpr uint64_t PAGE_US = 100'000;
/* After each such time, a ping shows whether a read is lost. */
constexpr uint64_t AGAIN_US = 50'000;
#define STALL_SHARE 4u /* An owner has failed if it is silent for this share of the time-out. */

typedef struct {
    bytes_t key;
    size_t index;
    bool ended;
} dispute_t;

/*  The reads of one key. Sets and arrays go by the places in the quorum. */
typedef struct {
    uint64_t request;
    uint64_t asked_us;
    uint64_t sent_us[LIMIT_N];
    bytes_t states[LIMIT_N];
    unsigned awaited;
    bool unreadable; /* An owner's record is damaged. */
} hearing_t;

/*  The items before `decided` have their verdict, and those from there to `asked` a hearing. */
struct disputes {
    dispute_t *items;
    size_t count, decided, asked;
    /* The open hearings, indexed by the item's number modulo WINDOW_MAX. */
    hearing_t hearings[WINDOW_MAX];
    uint64_t began_us;
    size_t largest_bytes;
    uint32_t edition;
    unsigned paged, spares, refused;
};

static disputes_t *s_new (const coordinator_t *self, const operation_t *operation)
{
    disputes_t *disputes = memory_new (1, sizeof *disputes);
    disputes->began_us = self->now_us;
    disputes->edition = operation->edition;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *owner = &operation->quorum.items[i];
        if (operation->pages[i].result == RESULT_FOUND)
            disputes->paged |= 1u << i;
        else if (!owner->late && rpc_counts_on (self, owner) && paths_serves (self, owner->node))
            disputes->spares |= 1u << i;
    }
    return disputes;
}

void disputes_add (coordinator_t *self, operation_t *operation, bytes_t key, size_t index)
{
    if (operation->keys.disputes == NULL)
        operation->keys.disputes = s_new (self, operation);
    disputes_t *disputes = operation->keys.disputes;
    disputes->items = memory_grow (disputes->items, disputes->count, sizeof *disputes->items);
    disputes->items[disputes->count++] = (dispute_t){.key = key, .index = index};
}

bool disputes_are_current (const operation_t *operation)
{
    const disputes_t *disputes = operation->keys.disputes;
    return disputes != NULL && disputes->edition == operation->edition;
}

static void s_close (coordinator_t *self, operation_t *operation, hearing_t *hearing)
{
    for (size_t i = 0; i < LIMIT_N; i++)
        if (hearing->states[i].size > 0)
            memory_budget_drop (self, operation, &hearing->states[i]);
    *hearing = (hearing_t){0};
}

void disputes_drop (coordinator_t *self, operation_t *operation)
{
    for (size_t i = 0; operation->keys.disputes != NULL && i < WINDOW_MAX; i++)
        s_close (self, operation, &operation->keys.disputes->hearings[i]);
    disputes_clear (operation);
}

void disputes_clear (operation_t *operation)
{
    disputes_t *disputes = operation->keys.disputes;
    if (disputes == NULL)
        return;
    for (size_t i = 0; i < WINDOW_MAX; i++)
        for (size_t place = 0; place < LIMIT_N; place++)
            bytes_clear (&disputes->hearings[i].states[place]);
    free (disputes->items);
    free (disputes);
    operation->keys.disputes = NULL;
}

/* ---- reading ---- */

static void s_read (coordinator_t *self, operation_t *operation, size_t item, size_t place)
{
    disputes_t *disputes = operation->keys.disputes;
    hearing_t *hearing = &disputes->hearings[item % WINDOW_MAX];
    const attempt_state_t *owner = &operation->quorum.items[place];
    bytes_t key = disputes->items[item].key;
    message_t *message = message_new (MESSAGE_read);
    message->read = (read_t){.request = hearing->request,
                             .slot = owner->slot,
                             .whole = true,
                             .key = bytes_copy (key.data, key.size)};
    fence_fill (self, operation, &message->read.versions);
    hearing->sent_us[place] = self->now_us;
    rpc_send (self, owner->node, &message);
}

/*  Begins the hearings for which the window has room. */
static void s_open (coordinator_t *self, operation_t *operation)
{
    disputes_t *disputes = operation->keys.disputes;
    size_t window = MIN_OF (WINDOW_MIN + disputes->decided, WINDOW_MAX);
    window = MIN_OF (window, 1 + WINDOW_BYTES / (disputes->largest_bytes + 1));
    for (; disputes->asked < MIN_OF (disputes->count, disputes->decided + window);
         disputes->asked++) {
        unsigned owners = disputes->paged | disputes->spares;
        disputes->hearings[disputes->asked % WINDOW_MAX] =
            (hearing_t){.request = operation_id_at (operation, ++self->generation),
                        .asked_us = self->now_us,
                        .awaited = owners};
        for (size_t place = 0; place < operation->quorum.count; place++)
            if (owners >> place & 1)
                s_read (self, operation, disputes->asked, place);
    }
}

static void s_repeat_lost (coordinator_t *self, operation_t *operation)
{
    const disputes_t *disputes = operation->keys.disputes;
    for (size_t item = disputes->decided; item < disputes->asked; item++) {
        const hearing_t *hearing = &disputes->hearings[item % WINDOW_MAX];
        for (size_t place = 0; place < operation->quorum.count; place++)
            if (((hearing->awaited & disputes->paged) >> place & 1) &&
                self->now_us >= hearing->sent_us[place] + AGAIN_US &&
                pings_confirm_loss (self, operation->quorum.items[place].node, hearing->request,
                                    hearing->sent_us[place]))
                s_read (self, operation, item, place);
    }
}

bool disputes_take (coordinator_t *self, operation_t *operation, const message_t *message)
{
    if (!disputes_are_current (operation))
        return false;
    disputes_t *disputes = operation->keys.disputes;
    const read_reply_t *reply = &message->read_reply;
    uint64_t node = message->from.node != 0 ? message->from.node : ring_self (self->ring);
    size_t place = quorum_place (&operation->quorum, reply->slot, node);
    hearing_t *hearing = NULL;
    for (size_t i = 0; i < WINDOW_MAX; i++)
        if (disputes->hearings[i].request == reply->request)
            hearing = &disputes->hearings[i];
    if (hearing == NULL || !(hearing->awaited >> place & 1))
        return false;
    operation_wake (operation, self->now_us);
    bool answered = (QUORUM_RESULT (reply->result) & QUORUM_READ) &&
                    fence_counts (operation, &operation->quorum.items[place], reply->version);
    if (!answered && reply->status != STATUS_INTERNAL) {
        disputes->refused |= 1u << place;
        return true;
    }
    if (!memory_budget_request (self, operation, reply->state.size))
        return true;
    hearing->awaited &= ~(1u << place);
    hearing->unreadable |= !answered;
    disputes->largest_bytes = MAX_OF (disputes->largest_bytes, reply->state.size);
    bytes_t state = bytes_copy (reply->state.data, reply->state.size);
    memory_budget_keep (self, operation, &hearing->states[place], &state);
    return true;
}

/* ---- deciding ---- */

/*  Returns true if the merged states have nothing to show. A key whose states cannot be merged has
 *  not ended: it is listed, and a get of it says what is wrong. */
static bool s_has_ended (const hearing_t *hearing, uint64_t wall_ms)
{
    object_t parts[LIMIT_N] = {0}, merged[LIMIT_N + 1] = {0};
    bool valid = !hearing->unreadable;
    size_t count = 0;
    for (size_t i = 0; i < LIMIT_N && valid; i++) {
        if (hearing->states[i].size == 0)
            continue;
        valid = object_decode (hearing->states[i], &parts[count]) == 0;
        if (!valid)
            break;
        object_merge (&merged[count], &parts[count], &merged[count + 1]);
        valid = object_fits (&merged[++count]);
    }
    bool ended = valid && view_is_empty (&merged[count], NULL, wall_ms);
    for (; count > 0; count--) {
        object_clear (&merged[count]);
        object_clear (&parts[count - 1]);
    }
    return ended;
}

/*  Returns true if a spare may still answer in time. One that is late is read no more. */
static bool s_wait_for_spare (const coordinator_t *self, operation_t *operation,
                              const hearing_t *hearing)
{
    disputes_t *disputes = operation->keys.disputes;
    uint64_t max_us = (operation->deadline_us - operation->began_us) / STALL_SHARE;
    disputes->spares &= ~disputes->refused;
    for (size_t place = 0; place < operation->quorum.count; place++) {
        if (!((hearing->awaited & disputes->spares) >> place & 1))
            continue;
        uint64_t timeout_us = peer_health_timeout (
            &self->peer_health, operation->quorum.items[place].node, PEER_HEALTH_QUICK, AGAIN_US);
        uint64_t due_us = hearing->asked_us + MIN_OF (MAX_OF (timeout_us, AGAIN_US), max_us);
        if (self->now_us < due_us)
            operation_wake (operation, due_us);
        else
            disputes->spares &= ~(1u << place);
    }
    return (hearing->awaited & disputes->spares) != 0;
}

static void s_decide (coordinator_t *self, operation_t *operation)
{
    disputes_t *disputes = operation->keys.disputes;
    for (; disputes->decided < disputes->asked; disputes->decided++) {
        hearing_t *hearing = &disputes->hearings[disputes->decided % WINDOW_MAX];
        if (hearing->awaited & disputes->paged)
            return;
        bool ended = s_has_ended (hearing, self->time_ms);
        if (ended && s_wait_for_spare (self, operation, hearing))
            return;
        disputes->items[disputes->decided].ended = ended;
        s_close (self, operation, hearing);
    }
}

/*  Returns the owners with a page that refuse or are down. One that is only silent is given up if
 *  a spare can take its place. */
static unsigned s_failed (const coordinator_t *self, const operation_t *operation)
{
    const disputes_t *disputes = operation->keys.disputes;
    const hearing_t *first = &disputes->hearings[disputes->decided % WINDOW_MAX];
    uint64_t stall_us = (operation->deadline_us - operation->began_us) / STALL_SHARE;
    unsigned failed = disputes->refused;
    if ((disputes->spares & ~first->awaited) != 0 && self->now_us >= first->asked_us + stall_us)
        failed |= first->awaited;
    for (size_t place = 0; place < operation->quorum.count; place++)
        if (!ring_reachable (self->ring, operation->quorum.items[place].node))
            failed |= first->awaited & 1u << place;
    return failed & disputes->paged;
}

bool disputes_advance (coordinator_t *self, operation_t *operation, unsigned *failed)
{
    const disputes_t *disputes = operation->keys.disputes;
    s_decide (self, operation);
    if (disputes->decided == disputes->count)
        return true;
    uint64_t until_us =
        MIN_OF (disputes->began_us + PAGE_US, (disputes->began_us + operation->deadline_us) / 2);
    bool has_begun = disputes->items[disputes->decided].index > 0;
    if (has_begun && self->now_us >= until_us)
        return true;
    s_open (self, operation);
    s_repeat_lost (self, operation);
    *failed = s_failed (self, operation);
    operation_wake (operation, self->now_us + AGAIN_US);
    if (has_begun)
        operation_wake (operation, until_us);
    return false;
}

void disputes_sift (const operation_t *operation, key_name_list_t *keys, bytes_t *next)
{
    const disputes_t *disputes = operation->keys.disputes;
    if (disputes == NULL)
        return;
    if (disputes->decided < disputes->count) {
        keys->count = disputes->items[disputes->decided].index;
        *next = keys->items[keys->count - 1].bytes;
    }
    size_t kept = 0, item = 0;
    for (size_t i = 0; i < keys->count; i++) {
        bool disputed = item < disputes->decided && disputes->items[item].index == i;
        if (!disputed || !disputes->items[item].ended)
            keys->items[kept++] = keys->items[i];
        item += disputed;
    }
    keys->count = kept;
}
