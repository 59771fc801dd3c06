/*  release.h - the version of the program as one number, as probes carry it: 1.2.3 is 1002003. */
#ifndef CARTWHEEL_RELEASE_H
#define CARTWHEEL_RELEASE_H

#include "messages/codec.h"

/*  The oldest release with which this program forms a cluster. */
#define RELEASE_OLDEST 9000u

/*  Reads MAJOR.MINOR.PATCH, each below 1000, and ignores a suffix. 0 for NULL or another text. */
uint32_t release_parse (const char *version);

/*  Works as release_parse for a version as `ping` and `status` report it. */
uint32_t release_of_version (bytes_t version);

/*  The number as MAJOR.MINOR.PATCH, owned by the caller. Empty for 0. */
bytes_t release_text (uint32_t release);

/*  Returns true if the release is known, and before RELEASE_OLDEST. */
bool release_is_old (uint32_t release);
/*  Works as release_is_old for a version as `ping` and `status` report it. */
bool release_is_old_version (bytes_t version);

/*  The release before RELEASE_OLDEST that reports these capabilities, or 0 for a later one. */
uint32_t release_of_old (uint64_t capabilities);

/*  Writes why `node` is refused, and how to upgrade. `why` takes LIMIT_SENTENCE_BYTES. */
void release_explain (bytes_t node, bytes_t version, char *why);
/*  Returns true if the node of this status reaches a member before RELEASE_OLDEST, or is one. `why`
 *  then has the sentence of release_explain, with the bytes of the reply unescaped. */
bool release_find_old (const status_reply_t *status, char *why);

#endif
