/*  roll_call.c - see roll_call.h. */
#include "roll_call.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "discovery.h"
#include "messages/memory.h"

/*  The waits for further answers begin with the first one, so they suit slow links too. */
#define SILENT_MS 2000u /* if the client may have to leave its cluster */
#define BRIEF_MS 400u   /* otherwise */
#define EMPTY_MS 10000u /* the wait for the first answer */
#define STEP_MS 100u    /* A longer pause between two steps counts as this time. */
#define AGAIN_MS 100u   /* before a node that has refused `status` is asked again */
#define LIST_CHARS 500u /* of the addresses in a sentence */

typedef struct {
    link_t link;
    uint64_t asked, answered; /* the numbers of the connections that have carried `status` */
    uint64_t asked_ms;
    bool busy; /* The node has refused `status`. */
} respondent_t;

struct roll_call {
    cw_certificate_t own;
    bool secure;
    respondent_t *nodes; /* the given ones first */
    affinity_cluster_t *answers;
    size_t count, given;
    size_t spares; /* So many spare ports follow the given nodes, in the same order. */
    uint64_t stepped_ms, waited_ms;
    bool heard; /* A node has named a cluster. */
};

roll_call_t *roll_call_new (const cw_client_t *client)
{
    roll_call_t *self = memory_new (1, sizeof *self);
    self->secure = client->own != NULL;
    if (client->own)
        self->own = *client->own;
    for (size_t i = 0; i < client->given; i++)
        roll_call_add (self, client->links[i].endpoint, client->links[i].key);
    self->spares = client->spares > 0 ? self->count / 2 : 0;
    self->given = self->count - self->spares;
    return self;
}

void roll_call_destroy (roll_call_t **self_p)
{
    roll_call_t *self = *self_p;
    if (!self)
        return;
    for (size_t i = 0; i < self->count; i++)
        link_clear (&self->nodes[i].link);
    sodium_memzero (&self->own, sizeof self->own);
    free (self->nodes);
    free (self->answers);
    free (self);
    *self_p = NULL;
}

void roll_call_add (roll_call_t *self, const char *endpoint, const uint8_t key[CW_KEY_BYTES])
{
    for (size_t i = 0; i < self->count; i++)
        if (strcmp (self->nodes[i].link.endpoint, endpoint) == 0)
            return;
    self->nodes = memory_resize (self->nodes, self->count + 1, sizeof *self->nodes);
    self->answers = memory_resize (self->answers, self->count + 1, sizeof *self->answers);
    if (self->count > 0 && sodium_is_zero (key, CW_KEY_BYTES))
        key = self->nodes[0].link.key;
    self->answers[self->count] = (affinity_cluster_t){0};
    respondent_t *node = &self->nodes[self->count++];
    *node = (respondent_t){0};
    link_init (&node->link, endpoint, self->secure ? &self->own : NULL, key);
    link_open (&node->link);
}

/* ---- asking ---- */

static bool s_has_left (const status_reply_t *status)
{
    bool left = false;
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *row = &status->members.items[i];
        if (!bytes_equal (row->name, status->node))
            continue;
        left = bytes_equal (row->state, bytes_text ("left")) ||
               bytes_equal (row->state, bytes_text ("removed"));
        if (!left)
            break;
    }
    return left;
}

/*  A node that has left the own cluster is no sign that this cluster still runs. */
static void s_take (respondent_t *node, affinity_cluster_t *answer, const char *own)
{
    status_reply_t status;
    node->busy = true;
    if (codec_decode (&status_reply_schema, node->link.status.answer, &status, NULL) == 0) {
        node->busy = !bytes_equal (status.status, bytes_text ("ok"));
        if (!bytes_equal (status.cluster_id, bytes_text (own)) || !s_has_left (&status))
            call_copy_text (answer->id, sizeof answer->id, status.cluster_id);
        call_copy_text (answer->name, sizeof answer->name, status.cluster);
        codec_clear (&status_reply_schema, &status);
    }
    node->answered = node->busy ? 0 : node->asked;
    bytes_clear (&node->link.status.answer);
}

/*  Returns true if there is nothing to wait for. An answer ends with its connection. */
static bool s_ask (respondent_t *node, affinity_cluster_t *answer, cw_client_t *client,
                   const char *own, uint64_t now_ms)
{
    link_t *link = &node->link;
    link_resume (link, clock_now_us ());
    if (link_connected (link))
        discovery_read (client, link);
    if (link->status.answer.data)
        s_take (node, answer, own);
    uint64_t number = link_number (link);
    if (number != 0 && number == node->answered)
        return true;
    *answer->id = '\0';
    if (number == 0)
        return !link->zmtp || zmtp_is_refused (link->zmtp) || link_stage (link) == ZMTP_REFUSED;
    if (number != node->asked || (!link->status.pending && now_ms >= node->asked_ms + AGAIN_MS)) {
        node->asked = number;
        node->asked_ms = now_ms;
        discovery_send (client, link, &link->status, "status");
    }
    return false;
}

bool roll_call_work (roll_call_t *self, cw_client_t *client, const char *own, uint64_t now_ms,
                     affinity_roll_t *roll)
{
    if (now_ms <= self->stepped_ms)
        return false;
    self->waited_ms += self->stepped_ms ? MIN (now_ms - self->stepped_ms, STEP_MS) : 0;
    self->stepped_ms = now_ms;
    bool given_done = true, members_done = true, lives = false, refused = false;
    for (size_t i = 0; i < self->count; i++) {
        respondent_t *node = &self->nodes[i];
        const char *id = self->answers[i].id;
        bool done = s_ask (node, &self->answers[i], client, own, now_ms);
        *(i < self->given + self->spares ? &given_done : &members_done) &= done;
        node->busy |= link_is_denied (&node->link);
        refused |= *own && node->busy;
        lives |= *own && strcmp (id, own) == 0;
        if (*id && !self->heard) {
            self->heard = true;
            self->waited_ms = 0;
        }
    }
    *roll = (affinity_roll_t){self->answers, self->given, lives, refused};
    uint64_t wait_ms = !self->heard ? EMPTY_MS : lives || refused || !*own ? BRIEF_MS : SILENT_MS;
    if (!(given_done && (members_done || lives)) && self->waited_ms < wait_ms)
        return false;
    for (size_t i = 0; i < self->spares; i++) /* A token is good at only one of a node's ports. */
        if (!*self->answers[i].id)
            self->answers[i] = self->answers[self->given + i];
    return true;
}

/* ---- words ---- */

/*  Lists the given addresses that lead to another cluster than `own`. */
static void s_list_strangers (const roll_call_t *self, const char *own, char list[LIST_CHARS])
{
    size_t size = 0;
    *list = '\0';
    for (size_t i = 0; i < self->given && size < LIST_CHARS; i++) {
        const affinity_cluster_t *its = &self->answers[i];
        bool is_new = *its->id && strcmp (its->id, own) != 0;
        /* A long list keeps its second half for clusters that it has not named. */
        if (is_new && (size < LIST_CHARS / 2 || !strstr (list, its->id)))
            size += (size_t) snprintf (list + size, LIST_CHARS - size,
                                       "%s%.100s leads to cluster %.64s (%.16s)", size ? ", " : "",
                                       self->nodes[i].link.endpoint, its->name, its->id);
    }
}

static void s_append_silent (const roll_call_t *self, char sentence[LIMIT_SENTENCE_BYTES])
{
    const char *before = "; to use that cluster instead, drop the silent addresses: ";
    for (size_t i = 0; i < self->given; i++)
        if (!*self->answers[i].id) {
            size_t size = strlen (sentence);
            snprintf (sentence + size, LIMIT_SENTENCE_BYTES - size, "%s%s", before,
                      self->nodes[i].link.endpoint);
            before = ", ";
        }
}

void roll_call_describe (const roll_call_t *self, affinity_verdict_t verdict,
                         const affinity_cluster_t *before, const affinity_cluster_t *after,
                         char sentence[LIMIT_SENTENCE_BYTES])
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
    s_list_strangers (self, before->id, list);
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
        s_append_silent (self, sentence);
}
