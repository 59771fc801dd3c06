/*  directory.c - see directory.h. */
#include "directory.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/client.h"
#include "client/mode.h"
#include "messages/certificate.h"
#include "messages/endpoint.h"
#include "messages/escape.h"
#include "messages/memory.h"
#include "routing_table.h"

#define RANKS_COUNT 4u
#define LIST_CHARS 500u /* of the addresses in a warning */
/*  The pauses between two cluster checks: */
constexpr uint64_t WATCH_MS = 5'000; /* while the own cluster serves */
constexpr uint64_t DOUBT_MS = 1'000; /* while only strangers answer */
constexpr uint64_t FIRST_MS = 100;   /* before a stranger is known */
/*  While only the operator can end a refusal, later lines of the log must not hide its warning. */
constexpr uint64_t REPEAT_MS = 30'000;

struct directory {
    directory_t *shared; /* itself, or the one that has the members and their lock */
    pthread_mutex_t lock;
    directory_members_t members;
    directory_facts_t facts;
    uint64_t asked_ms;           /* when the members were asked for */
    size_t start;                /* random, so that clients spread over the members */
    health_table_t health_table; /* It needs no lock. */
    uint64_t checked_ms;         /* the end of the last cluster check */
    affinity_verdict_t verdict;
    char sentence[LIMIT_SENTENCE_BYTES]; /* about that verdict */
    uint64_t logged_ms;                  /* when the log last got it */
    cw_log_t *log;
};

directory_t *directory_new (void)
{
    directory_t *self = memory_new (1, sizeof *self);
    self->shared = self;
    pthread_mutex_init (&self->lock, NULL);
    return self;
}

directory_t *directory_new_beside (directory_t *other)
{
    directory_t *self = directory_new ();
    self->shared = other->shared;
    return self;
}

/*  Locks and returns the directory that has the members. */
static directory_t *s_lock (directory_t *self)
{
    pthread_mutex_lock (&self->shared->lock);
    return self->shared;
}

void directory_destroy (directory_t **self_p)
{
    if (!*self_p)
        return;
    pthread_mutex_destroy (&(*self_p)->lock);
    free (*self_p);
    *self_p = NULL;
}

void directory_lend (directory_t *self, cw_client_t *client)
{
    client->mode = self ? CLIENT_SERVICE : CLIENT_COMMAND;
    if (self) {
        directory_destroy (&client->directory);
        client->directory = self;
        directory_share_health (client);
    }
}

void directory_share_health (cw_client_t *client)
{
    client->health_table = &client->directory->health_table;
    for (link_t *link = client->links; link < client->links + client->count; link++)
        node_health_share (&link->health, client->health_table, link->digest);
}

/*  Call this after each change of the affinity or the entries. */
static void s_publish (directory_t *self)
{
    const affinity_t *affinity = &self->members.affinity;
    self->facts.digest = routing_table_digest (bytes_text (affinity->own.id));
    self->facts.is_starting = affinity->starting;
    self->facts.is_split = affinity->split_count > 0;
    self->facts.version++;
}

/*  Returns true if the member gets an entry. */
static bool s_add (directory_members_t *self, const cw_client_t *client,
                   const member_status_t *member)
{
    bytes_t host;
    uint16_t port;
    directory_entry_t *entry = &self->entries[self->count];
    for (size_t i = 0; i < client->given; i++)
        if (bytes_equal (member->client, bytes_text (client->links[i].endpoint)))
            return false;
    bool stays = bytes_equal (member->state, bytes_text ("up")) ||
                 bytes_equal (member->state, bytes_text ("joining"));
    if (!stays || endpoint_split (member->client, &host, &port) ||
        (client->own && certificate_decode (member->key, entry->key) != 0))
        return false;
    call_copy_text (entry->endpoint, sizeof entry->endpoint, member->client);
    entry->remote = !bytes_equal (member->region, bytes_text (self->region));
    self->count++;
    return true;
}

/*  Returns true if the member is among those taken, or with `by_machine` if its machine is. */
static bool s_is_taken (const member_status_t *const *taken, size_t count,
                        const member_status_t *member, bool by_machine)
{
    for (size_t i = 0; i < count; i++)
        if (taken[i] == member || (by_machine && member->machine.size > 0 &&
                                   bytes_equal (taken[i]->machine, member->machine)))
            return true;
    return false;
}

const member_status_t *directory_own_row (const status_reply_t *status, bool *has_left)
{
    const member_status_t *own = NULL;
    *has_left = false;
    for (size_t i = 0; i < status->members.count && (!own || *has_left); i++)
        if (bytes_equal (status->members.items[i].name, status->node)) {
            own = &status->members.items[i];
            *has_left = bytes_equal (own->state, bytes_text ("left")) ||
                        bytes_equal (own->state, bytes_text ("removed"));
        }
    return own;
}

/*  Returns true if the client has several addresses, and one of them is not that of a member. */
static bool s_has_odd_address (const cw_client_t *client, const member_status_list_t *members)
{
    size_t count = client->given - client->spares, known = 0;
    for (size_t i = 0; i < count; i++)
        for (size_t k = 0; k < members->count; k++)
            known += bytes_equal (members->items[k].client, bytes_text (client->links[i].endpoint));
    return count > 1 && known < count;
}

static void s_fill (directory_t *self, const cw_client_t *client, const status_reply_t *status,
                    bool given)
{
    const member_status_list_t *members = &status->members;
    bool left;
    const member_status_t *own = directory_own_row (status, &left);
    directory_members_t *known = &self->members;
    affinity_t *affinity = &known->affinity;
    if (!self->facts.is_heard)
        self->start = (size_t) (client->id % UINT16_MAX);
    if (own && given && !self->facts.is_heard)
        call_copy_text (known->region, sizeof known->region, own->region);
    call_copy_text (affinity->own.name, sizeof affinity->own.name, status->cluster);
    self->facts.is_heard = true;
    left |= !own;
    self->facts.is_adrift = !given || left;
    if (!left && self->asked_ms > self->checked_ms) {
        affinity->follow_ms = 0;
        self->verdict = AFFINITY_STAYS;
    }
    known->count = 0;
    /* Each rank has two passes. The first takes one member of each machine, because the shards of
     * one machine could fill all entries. */
    const member_status_t *taken[DIRECTORY_ENTRIES_COUNT] = {0};
    for (unsigned pass = 0; pass < 2 * RANKS_COUNT; pass++)
        for (size_t i = 0; i < members->count && known->count < DIRECTORY_ENTRIES_COUNT; i++) {
            const member_status_t *member = &members->items[(self->start + i) % members->count];
            bool remote = !bytes_equal (member->region, bytes_text (known->region));
            if (pass / 2 == 2u * !member->reachable + remote && !(given && member == own) &&
                !s_is_taken (taken, known->count, member, pass % 2 == 0) &&
                s_add (known, client, member))
                taken[known->count - 1] = member;
        }
}

size_t directory_take (directory_t *self, const cw_client_t *client, const status_reply_t *status,
                       bool given, uint64_t asked_ms)
{
    if (given)
        directory_adopt (client, status->cluster_id, status->cluster);
    self = s_lock (self);
    bool ours =
        self->facts.digest != 0 && routing_table_digest (status->cluster_id) == self->facts.digest;
    if (ours && asked_ms >= self->asked_ms) {
        self->asked_ms = asked_ms;
        s_fill (self, client, status, given);
        self->facts.has_odd_address = s_has_odd_address (client, &status->members);
        s_publish (self);
    }
    pthread_mutex_unlock (&self->lock);
    return ours ? status->members.count : 0;
}

const directory_facts_t *directory_facts (const directory_t *self)
{
    return &self->shared->facts;
}

bool directory_is_awaited (const cw_client_t *client)
{
    return client_discovers_eagerly (client) && !directory_facts (client->directory)->is_heard;
}

directory_members_t directory_members (directory_t *self)
{
    self = s_lock (self);
    directory_members_t members = self->members;
    pthread_mutex_unlock (&self->lock);
    return members;
}

void directory_recall (directory_t *self, const directory_members_t *members)
{
    self = s_lock (self);
    self->members = *members;
    self->members.affinity.starting = true;
    self->facts.is_heard = false;
    self->facts.check_ms = 0;
    s_publish (self);
    pthread_mutex_unlock (&self->lock);
}

/* ---- which cluster ---- */

void directory_set_log (directory_t *self, cw_log_t *log)
{
    self->shared->log = log;
}

bool directory_has_log (const cw_client_t *client)
{
    return client->directory->shared->log || client->log;
}

void directory_log (const cw_client_t *client, const char *sentence)
{
    if (client->directory->shared->log)
        client->directory->shared->log (NULL, sentence);
    else if (client->log)
        client->log (client, NULL, sentence);
}

bool directory_trusts_first (const cw_client_t *client)
{
    return !client_is_service (client) || client->given == 1;
}

void directory_adopt (const cw_client_t *client, bytes_t id, bytes_t name)
{
    directory_t *self = s_lock (client->directory);
    affinity_cluster_t *own = &self->members.affinity.own;
    if (!*own->id && directory_trusts_first (client)) {
        call_copy_text (own->id, sizeof own->id, id);
        call_copy_text (own->name, sizeof own->name, name);
        s_publish (self);
    }
    pthread_mutex_unlock (&self->lock);
}

/*  Lists the given addresses that lead to another cluster than `own`. */
static void s_list_strangers (const cw_client_t *client, affinity_answers_t answers,
                              const char *own, char list[LIST_CHARS])
{
    size_t size = 0;
    *list = '\0';
    for (size_t i = 0; i < answers.count && size < LIST_CHARS; i++) {
        const affinity_cluster_t *its = &answers.given[i];
        bool is_new = *its->id && strcmp (its->id, own) != 0;
        /* A long list keeps its second half for clusters that it has not named. */
        if (is_new && (size < LIST_CHARS / 2 || !strstr (list, its->id)))
            size += (size_t) snprintf (list + size, LIST_CHARS - size,
                                       "%s%.100s leads to cluster %.64s (%.16s)", size ? ", " : "",
                                       client->links[i].endpoint, its->name, its->id);
    }
}

/*  Names the way to the cluster that answers. The silent addresses may be inside a token, and named
 *  nodes replace those. Any part of the list will do, so one that does not fit is left out. */
static void s_append_way (const cw_client_t *client, affinity_answers_t answers,
                          char sentence[LIMIT_SENTENCE_BYTES])
{
    const char *before = client_is_service (client)
                             ? "; to use that cluster instead, restart with --node "
                             : "; to use that cluster instead, make a new client with the nodes ";
    for (size_t i = 0; i < answers.count; i++) {
        const char *endpoint = client->links[i].endpoint;
        char word[ESCAPE_WORD_BYTES (LIMIT_SENTENCE_BYTES)];
        if (client_is_service (client) && strlen (endpoint) < LIMIT_SENTENCE_BYTES)
            endpoint = escape_word (bytes_text (endpoint), word, sizeof word);
        size_t size = strlen (sentence), room = LIMIT_SENTENCE_BYTES - size;
        if (*answers.given[i].id && strlen (before) + strlen (endpoint) < room) {
            snprintf (sentence + size, room, "%s%s", before, endpoint);
            before = ",";
        }
    }
}

/*  Says what the verdict on `answers` means for a client that belonged to `before`, and now has
 *  `after`. The sentence is empty if there is nothing to tell. */
static void s_write_warning (const cw_client_t *client, affinity_answers_t answers,
                             affinity_verdict_t verdict, const affinity_cluster_t *before,
                             const affinity_cluster_t *after, char sentence[LIMIT_SENTENCE_BYTES])
{
    static const char *const meanings[] = {
        [AFFINITY_STAYS] = "such an address is skipped; correct the given addresses",
        [AFFINITY_ADOPTS] = "all given addresses agree, so the remembered members are ignored",
        [AFFINITY_FOLLOWS] = "no member answers, so it follows its given addresses",
        [AFFINITY_WAITS] = ("no member answers, and it waits 30 s for its silent addresses before "
                            "it follows the others"),
        [AFFINITY_REFUSES] = "no member answers; start one, or correct the given addresses",
        [AFFINITY_AVOIDS] = ("no member answers, and that cluster was left or skipped before; "
                             "start a member, or replace the addresses that lead there"),
        [AFFINITY_SPLIT] = "no member answers; start one, or give addresses of one cluster only"};
    char list[LIST_CHARS];
    s_list_strangers (client, answers, before->id, list);
    *sentence = '\0';
    if (*before->id && *list)
        snprintf (sentence, LIMIT_SENTENCE_BYTES, "%s, but this client %s to %.64s (%.16s); %s",
                  list, strcmp (before->id, after->id) == 0 ? "belongs" : "belonged",
                  *before->name ? before->name : "another", before->id, meanings[verdict]);
    else if (verdict == AFFINITY_SPLIT)
        snprintf (sentence, LIMIT_SENTENCE_BYTES,
                  "the given addresses have answered for several clusters, so none is served: %s; "
                  "start again with addresses of one cluster only",
                  list);
    if (verdict == AFFINITY_REFUSES || verdict == AFFINITY_AVOIDS)
        s_append_way (client, answers, sentence);
}

static void s_judge (directory_t *self, const cw_client_t *client, affinity_answers_t answers,
                     uint64_t now_ms)
{
    affinity_t *affinity = &self->members.affinity;
    const affinity_cluster_t before = affinity->own;
    self->verdict = affinity_decide (affinity, answers, now_ms);
    bool changed = strcmp (before.id, affinity->own.id) != 0;
    if (changed) {
        self->members.count = 0;
        self->facts.is_heard = self->facts.is_adrift = false;
    }
    char sentence[LIMIT_SENTENCE_BYTES] = "";
    s_write_warning (client, answers, self->verdict, &before, &affinity->own, sentence);
    bool repeats = client_is_service (client) && self->verdict > AFFINITY_WAITS &&
                   now_ms >= self->logged_ms + REPEAT_MS;
    if (*sentence && (repeats || strcmp (sentence, self->sentence) != 0)) {
        directory_log (client, sentence);
        self->logged_ms = now_ms;
    }
    memcpy (self->sentence, sentence, sizeof sentence);
    self->checked_ms = now_ms;
    uint64_t pause_ms = !*sentence || changed             ? FIRST_MS
                        : self->verdict == AFFINITY_STAYS ? WATCH_MS
                                                          : DOUBT_MS;
    self->facts.check_ms = now_ms + pause_ms;
    s_publish (self);
}

void directory_judge (const cw_client_t *client, affinity_answers_t answers, uint64_t began_ms,
                      uint64_t now_ms)
{
    directory_t *self = s_lock (client->directory);
    if (began_ms > self->checked_ms)
        s_judge (self, client, answers, now_ms);
    pthread_mutex_unlock (&self->lock);
}

affinity_verdict_t directory_explain (directory_t *self, char why[LIMIT_SENTENCE_BYTES])
{
    self = s_lock (self);
    affinity_verdict_t verdict = self->verdict;
    if (verdict > AFFINITY_SILENT)
        memcpy (why, self->sentence, sizeof self->sentence);
    pthread_mutex_unlock (&self->lock);
    return verdict;
}
