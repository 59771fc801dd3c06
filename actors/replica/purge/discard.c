/*  discard.c - see discard.h. */
#include "discard.h"

#include "messages/memory.h"
#include "aging.h"
#include "actors/replica/merkle/census.h"

int discard_list (replica_t *self, const message_t *message)
{
    message_t *answer = message_new (MESSAGE_list_orphans_reply);
    list_orphans_reply_t *reply = &answer->list_orphans_reply;
    reply->request = message->list_orphans.request;
    uint32_t partitions = self->settings.partitions, partition = message->list_orphans.partition;
    number_list_t *list = &reply->partitions;
    list->items = memory_new (LIMIT_LEFTOVERS_COUNT, sizeof *list->items);
    int rc = STORE_OK;
    size_t looks = 0;
    for (; partition < partitions && looks < LIMIT_LEFTOVERS_COUNT; partition++) {
        bool empty = true;
        if (!replica_has_left (self, partition))
            continue;
        looks++;
        int found = records_empty (&self->records, partition, false, &empty);
        rc = rc == STORE_FAILED || found == STORE_OK ? rc : found;
        if (!empty)
            list->items[list->count++].number = partition;
        else if (found == STORE_OK) /* A node cannot leave while its census counts a record. */
            census_vacate (&self->records, partition);
    }
    reply->next = partition < partitions ? partition : 0;
    if (rc == STORE_OK)
        effects_send (EFFECTS (self), message->from, &answer);
    message_destroy (&answer);
    return rc;
}

int discard_partition (replica_t *self, const message_t *message)
{
    discard_reply_t result = {.request = message->discard.request, .done = true};
    uint32_t partition = message->discard.partition;
    if (partition < self->settings.partitions && replica_has_left (self, partition)) {
        int rc = records_probe_first (&self->records, partition, LIMIT_DISCARD_RECORDS + 1);
        if (rc == STORE_OK)
            rc = records_discard (&self->records, partition, message->discard.limit, &result);
        if (rc != STORE_OK)
            return rc;
        if (result.done)
            census_vacate (&self->records, partition);
        minter_forget (&self->minter, partition, &self->rng);
        aging_records_left (self, partition);
    }
    message_t *reply = message_new (MESSAGE_discard_reply);
    reply->discard_reply = result;
    effects_send (EFFECTS (self), message->from, &reply);
    return STORE_OK;
}
