/*  cluster_warning.c - see cluster_warning.h. */
#include "cluster_warning.h"

#include <stdio.h>
#include <string.h>

#include "client/client.h"

#define LIST_CHARS 500u /* of the addresses in a sentence */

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

static void s_append_silent (const cw_client_t *client, affinity_answers_t answers,
                             char sentence[LIMIT_SENTENCE_BYTES])
{
    const char *before = "; to use that cluster instead, drop the silent addresses: ";
    for (size_t i = 0; i < answers.count; i++)
        if (!*answers.given[i].id) {
            size_t size = strlen (sentence);
            snprintf (sentence + size, LIMIT_SENTENCE_BYTES - size, "%s%s", before,
                      client->links[i].endpoint);
            before = ", ";
        }
}

void cluster_warning_write (const cw_client_t *client, affinity_answers_t answers,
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
        s_append_silent (client, answers, sentence);
}
