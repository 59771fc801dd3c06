/*  transfer_wait.c - see transfer_wait.h. */
#include "transfer_wait.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "tools/cli/connect.h"
#include "messages/memory.h"
#include "tools/common/print.h"

#define LOOK_MS 200
#define MEMBER_MS 1000 /* time-out for one member's reply */

/*  A member to poll. */
typedef struct {
    char *endpoint;
    cw_client_t *client;
} contact_t;

/*  The result of polling all members once. */
typedef struct {
    size_t members;
    uint64_t slots; /* of the connected node */
    reading_t reading;
    bool over;
    char *missing; /* names of members that do not answer, "node2, node3" */
} outlook_t;

typedef struct {
    const options_t *options;
    transfer_progress_t progress;
    bool own; /* only slots that move to the connected node count */
    contact_t *contacts;
    size_t contacts_count;
} transfer_wait_t;

/*  The client of a member; NULL if its endpoint is invalid. */
static cw_client_t *s_contact (transfer_wait_t *self, const member_status_t *fellow)
{
    char *text = print_text (fellow->client, false);
    for (size_t i = 0; i < self->contacts_count; i++)
        if (!strcmp (self->contacts[i].endpoint, text)) {
            free (text);
            return self->contacts[i].client;
        }
    self->contacts = memory_grow (self->contacts, self->contacts_count, sizeof *self->contacts);
    contact_t *contact = &self->contacts[self->contacts_count++];
    *contact = (contact_t){.endpoint = text,
                           .client = connect_member (self->options, text, fellow->key, MEMBER_MS)};
    return contact->client;
}

static void s_close (transfer_wait_t *self)
{
    transfer_progress_end (&self->progress);
    for (size_t i = 0; i < self->contacts_count; i++) {
        cw_destroy (&self->contacts[i].client);
        free (self->contacts[i].endpoint);
    }
    free (self->contacts);
}

static void s_add (transfer_wait_t *self, outlook_t *outlook, const status_reply_t *condition)
{
    outlook->reading.moving += condition->transfers.count;
    outlook->reading.keys += self->own ? 0 : condition->keys;
    outlook->over = outlook->over && condition->ready && condition->transfers.count == 0 &&
                    condition->version == outlook->reading.version;
}

/*  Asks a member for its own transfers. */
static void s_ask (transfer_wait_t *self, const member_status_t *fellow, outlook_t *outlook)
{
    const char *why;
    status_reply_t condition;
    cw_reply_t reply = {0};
    cw_client_t *client = s_contact (self, fellow);
    bool told = client != NULL && cw_status (client, &reply) == CW_OK &&
                codec_decode (&status_reply_schema, bytes_view (reply.data, reply.size), &condition,
                              &why) == 0;
    if (told) {
        s_add (self, outlook, &condition);
        codec_clear (&status_reply_schema, &condition);
    } else
        outlook->over = false;
    cw_reply_clear (&reply);
}

static void s_miss (outlook_t *outlook, bytes_t name)
{
    char *text = print_text (name, false);
    char *longer =
        print_format ("%s%s%s", outlook->missing, outlook->missing[0] != 0 ? ", " : "", text);
    free (outlook->missing);
    free (text);
    outlook->missing = longer;
}

/*  The slots that the node still lacks according to its weight. Zones may give it fewer. */
static uint64_t s_lacking (const status_reply_t *condition, uint64_t slots)
{
    double all = 0, weights = 0, own = 0;
    for (size_t i = 0; i < condition->members.count; i++) {
        const member_status_t *fellow = &condition->members.items[i];
        all += (double) fellow->slots;
        weights += fellow->weight;
        if (bytes_equal (fellow->name, condition->node))
            own = fellow->weight;
    }
    double share = weights > 0 ? all * own / weights : 0;
    return share > (double) slots ? (uint64_t) share - slots : 0;
}

static command_exit_t s_look (transfer_wait_t *self, cw_client_t *client, outlook_t *outlook)
{
    status_reply_t condition;
    cw_reply_t reply = {0};
    cw_status_t status = cw_status (client, &reply);
    command_exit_t result =
        command_decode (client, status, &reply, &status_reply_schema, &condition);
    if (result == COMMAND_DONE) {
        outlook->reading.version = condition.version;
        outlook->members = condition.members.count;
        outlook->over = true;
        s_add (self, outlook, &condition);
        for (size_t i = 0; i < condition.members.count; i++) {
            const member_status_t *fellow = &condition.members.items[i];
            if (bytes_equal (fellow->name, condition.node))
                outlook->slots = fellow->slots;
            if (!fellow->reachable)
                s_miss (outlook, fellow->name);
            else if (!bytes_equal (fellow->name, condition.node))
                s_ask (self, fellow, outlook);
        }
        if (self->own) {
            outlook->reading.slots = s_lacking (&condition, outlook->slots);
            outlook->reading.keys = condition.keys;
        }
        codec_clear (&status_reply_schema, &condition);
    }
    cw_reply_clear (&reply);
    return result;
}

/*  Prints why nothing moves, and the remedy. */
static void s_explain (transfer_wait_t *self, const outlook_t *outlook)
{
    char *line;
    if (outlook->missing[0] != 0)
        line = print_format (
            "the transfer is stalled: it needs data from %s, which cannot be reached. Start each "
            "node that is down, or remove it if it will never return",
            outlook->missing);
    else
        line =
            print_format ("the transfers are stalled, and %zu slots are waiting; check `cartwheel "
                          "status` and the log of each node, and whether transfers are paused",
                          self->progress.last.moving);
    transfer_progress_say (&self->progress, line);
    free (line);
}

static command_exit_t s_follow (const options_t *options, cw_client_t *client, const char *what,
                                bool own, transfer_wait_result_t *followed)
{
    transfer_wait_t self = {.options = options, .own = own};
    transfer_progress_begin (&self.progress, what);
    command_exit_t result = COMMAND_DONE;
    for (bool over = false; !over && result == COMMAND_DONE;) {
        outlook_t outlook = {.missing = memory_string ("")};
        result = s_look (&self, client, &outlook);
        over = outlook.over;
        *followed = (transfer_wait_result_t){.members = outlook.members,
                                             .slots = outlook.slots,
                                             .seconds = transfer_progress_seconds (&self.progress)};
        if (result == COMMAND_DONE && !over) {
            if (outlook.reading.slots < outlook.reading.moving)
                outlook.reading.slots = outlook.reading.moving;
            if (transfer_progress_show (&self.progress, outlook.reading))
                s_explain (&self, &outlook);
            nanosleep (&(struct timespec){.tv_nsec = LOOK_MS * 1000000L}, NULL);
        }
        free (outlook.missing);
    }
    s_close (&self);
    return result;
}

command_exit_t transfer_wait_rebuild (const options_t *options, cw_client_t *client,
                                      transfer_wait_result_t *followed)
{
    return s_follow (options, client, "rebuilding", false, followed);
}

command_exit_t transfer_wait_join (const options_t *options, cw_client_t *client,
                                   transfer_wait_result_t *followed)
{
    return s_follow (options, client, "joining", true, followed);
}
