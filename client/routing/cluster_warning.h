/*  cluster_warning.h - puts the verdict of a cluster check (affinity.h) into words. */
#ifndef CARTWHEEL_CLIENT_CLUSTER_WARNING_H
#define CARTWHEEL_CLIENT_CLUSTER_WARNING_H

#include "affinity.h"
#include "client/call.h"

/*  Says what the verdict on `answers` means for a client that belonged to `before`, and now has
 *  `after`. The sentence is empty if there is nothing to tell. */
void cluster_warning_write (const cw_client_t *client, affinity_answers_t answers,
                            affinity_verdict_t verdict, const affinity_cluster_t *before,
                            const affinity_cluster_t *after, char sentence[LIMIT_SENTENCE_BYTES]);

#endif
