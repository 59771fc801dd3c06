/*  release_rig.h - makes a node of the mesh send what an older release would. */
#ifndef CARTWHEEL_TEST_RELEASE_RIG_H
#define CARTWHEEL_TEST_RELEASE_RIG_H

#include "core/capabilities.h"
#include "mesh.h"

/*  Removes all capabilities but `known` from the message, and from the rows in it. */
static inline void release_rig_age (message_t *message, uint32_t known)
{
    member_list_t *rows = message->type == MESSAGE_rows      ? &message->rows.members
                          : message->type == MESSAGE_welcome ? &message->welcome.members
                                                             : NULL;
    for (size_t i = 0; rows != NULL && i < rows->count; i++)
        rows->items[i].capabilities &= known;
    if (message->type == MESSAGE_ask_join)
        message->ask_join.member.capabilities &= known;
    hello_t *hello = message->type == MESSAGE_greet      ? &message->greet.hello
                     : message->type == MESSAGE_greeting ? &message->greeting.hello
                     : message->type == MESSAGE_refusal  ? &message->refusal.hello
                     : message->type == MESSAGE_ask_join ? &message->ask_join.hello
                     : message->type == MESSAGE_welcome  ? &message->welcome.hello
                     : message->type == MESSAGE_digest   ? &message->digest.hello
                                                         : NULL;
    if (hello != NULL)
        hello->capabilities &= CAPABILITIES_SAY (known, known);
    else if (message->type == MESSAGE_probe)
        message->probe.capabilities &= CAPABILITIES_SAY (known, known);
    else if (message->type == MESSAGE_probe_reply)
        message->probe_reply.capabilities &= CAPABILITIES_SAY (known, known);
}

#endif
