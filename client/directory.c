/*  directory.c - see directory.h. */
#include "directory.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "client.h"
#include "messages/certificate.h"
#include "messages/endpoint.h"
#include "messages/memory.h"
#include "silence.h"

#define ENTRIES_COUNT 16u
#define RANKS_COUNT 4u

struct directory {
    pthread_mutex_t lock;
    char cluster[LIMIT_NAME_BYTES + 1]; /* the cluster's id; empty: not known yet */
    char region[LIMIT_NAME_BYTES + 1];  /* of the first node that has answered */
    size_t start;                       /* random, so that clients spread over the members */
    size_t count;
    directory_entry_t entries[ENTRIES_COUNT];
    silence_t silence; /* It needs no lock. */
};

directory_t *directory_new (void)
{
    directory_t *self = memory_new (1, sizeof *self);
    pthread_mutex_init (&self->lock, NULL);
    return self;
}

void directory_destroy (directory_t **self_p)
{
    if (*self_p)
        pthread_mutex_destroy (&(*self_p)->lock);
    free (*self_p);
    *self_p = NULL;
}

void directory_lend (directory_t *self, cw_client_t *client)
{
    client->greets = true;
    client->gathers = self != NULL;
    client->silence = self ? &self->silence : NULL;
    client->gateway = client->discovers = client->discovers && self;
    if (client->gateway) {
        directory_destroy (&client->directory);
        client->directory = self;
    }
}

static void s_copy (char *to, size_t size, bytes_t text)
{
    snprintf (to, size, "%.*s", (int) text.size, text.size ? (const char *) text.data : "");
}

static void s_add (directory_t *self, const cw_client_t *client, const member_status_t *member)
{
    bytes_t host;
    uint16_t port;
    directory_entry_t *entry = &self->entries[self->count];
    for (size_t i = 0; i < client->given; i++)
        if (bytes_equal (member->client, bytes_text (client->links[i].endpoint)))
            return;
    bool stays = bytes_equal (member->state, bytes_text ("up")) ||
                 bytes_equal (member->state, bytes_text ("joining"));
    if (!stays || endpoint_split (member->client, &host, &port) ||
        (client->own && certificate_decode (member->key, entry->key) != 0))
        return;
    s_copy (entry->endpoint, sizeof entry->endpoint, member->client);
    self->count++;
}

static void s_fill (directory_t *self, const cw_client_t *client, const status_reply_t *status,
                    bool given)
{
    const member_status_list_t *members = &status->members;
    if (!bytes_equal (status->cluster_id, bytes_text (self->cluster))) {
        s_copy (self->cluster, sizeof self->cluster, status->cluster_id);
        self->start = (size_t) (client->id % UINT16_MAX);
        for (size_t i = 0; i < members->count; i++)
            if (bytes_equal (members->items[i].name, status->node))
                s_copy (self->region, sizeof self->region, members->items[i].region);
    }
    self->count = 0;
    for (unsigned rank = 0; rank < RANKS_COUNT; rank++)
        for (size_t i = 0; i < members->count && self->count < ENTRIES_COUNT; i++) {
            const member_status_t *member = &members->items[(self->start + i) % members->count];
            bool remote = !bytes_equal (member->region, bytes_text (self->region));
            if (rank == 2u * !member->reachable + remote &&
                !(given && bytes_equal (member->name, status->node)))
                s_add (self, client, member);
        }
}

size_t directory_take (directory_t *self, const cw_client_t *client, bytes_t reply, bool given)
{
    status_reply_t status;
    if (codec_decode (&status_reply_schema, reply, &status, NULL) != 0)
        return 0;
    pthread_mutex_lock (&self->lock);
    bool ours = status.cluster_id.size > 0 &&
                (given || bytes_equal (status.cluster_id, bytes_text (self->cluster)));
    if (ours)
        s_fill (self, client, &status, given);
    pthread_mutex_unlock (&self->lock);
    size_t members = ours ? status.members.count : 0;
    codec_clear (&status_reply_schema, &status);
    return members;
}

bool directory_is_awaited (const cw_client_t *client)
{
    directory_t *self = client->directory;
    if (!client->gateway)
        return false;
    pthread_mutex_lock (&self->lock);
    bool empty = self->cluster[0] == '\0';
    pthread_mutex_unlock (&self->lock);
    return empty;
}

size_t directory_find (directory_t *self, size_t turn, directory_entry_t *entry)
{
    pthread_mutex_lock (&self->lock);
    size_t count = self->count;
    if (entry && count > 0)
        *entry = self->entries[turn % count];
    pthread_mutex_unlock (&self->lock);
    return count;
}
