/*  discard.c - see discard.h. */
#include "discard.h"

#include "messages/memory.h"

void discard_list (replica_t *self, const message_t *message, effects_t *effects)
{
    message_t *answer = message_new (MESSAGE_survey_left_reply);
    survey_left_reply_t *reply = &answer->survey_left_reply;
    reply->request = message->survey_left.request;
    uint32_t partitions = self->settings.partitions, partition = message->survey_left.partition;
    number_list_t *list = &reply->partitions;
    list->items = memory_new (LIMIT_LEFTOVERS_COUNT, sizeof *list->items);
    size_t looks = 0;
    for (; partition < partitions && looks < LIMIT_LEFTOVERS_COUNT; partition++) {
        bool empty = true;
        if (!replica_has_left (self, partition))
            continue;
        looks++;
        if (records_empty (&self->records, partition, &empty) != STORE_OK) {
            message_destroy (&answer);
            replica_halt (self, effects);
            return;
        }
        if (!empty)
            list->items[list->count++].number = partition;
    }
    reply->next = partition < partitions ? partition : 0;
    effects_send (effects, message->from, &answer);
}

void discard_partition (replica_t *self, const message_t *message, effects_t *effects)
{
    message_t *reply = message_new (MESSAGE_discard_reply);
    reply->discard_reply.request = message->discard.request;
    reply->discard_reply.done = true;
    uint32_t partition = message->discard.partition;
    if (partition < self->settings.partitions && replica_has_left (self, partition)) {
        if (records_discard (&self->records, partition, message->discard.limit,
                             &reply->discard_reply.deleted,
                             &reply->discard_reply.done) != STORE_OK) {
            message_destroy (&reply);
            replica_halt (self, effects);
            return;
        }
        minter_forget (&self->minter, partition, &self->rng);
        replica_hint_moved (self, partition); /* a get may have been answered with them */
    }
    effects_send (effects, message->from, &reply);
}
