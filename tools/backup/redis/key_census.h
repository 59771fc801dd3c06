/*  key_census.h - groups the keys of a Redis, and finds exclusions for those that must stay; pure.
 *
 *  An exclusion is a prefix, so it may take other keys with it. A first scan therefore only makes
 *  *proposals*: the prefixes of a queue, the name of a key that stays, and what those names share
 *  within a group. A second scan counts the names that each proposal covers, which decides. If a
 *  name is also the prefix of other keys, only the name itself is excluded.
 *
 *  The memory is bounded: small groups are folded into one, and further keys stay unnamed.
 */
#ifndef CARTWHEEL_KEY_CENSUS_H
#define CARTWHEEL_KEY_CENSUS_H

#include "tools/backup/shared/key_groups.h"
#include "redis_key.h"

#define KEY_CENSUS_GROUPS_COUNT KEY_GROUPS_COUNT
#define KEY_CENSUS_NAMES_COUNT 500u /* proposals of each kind */
#define KEY_CENSUS_GROUP_NAMES_COUNT 32u

typedef enum { KEY_PROPOSAL_QUEUE, KEY_PROPOSAL_NAME, KEY_PROPOSAL_SHARED } key_proposal_kind_t;

typedef struct {
    key_proposal_kind_t kind;
    bool certain;             /* of a queue; see queue_names.h */
    bool whole;               /* It is a key's whole name, and longer names are other keys. */
    bool stem;                /* Longer names may be the jobs of this list. */
    bool needed;              /* A shared prefix has keys that have no proposal of their own. */
    unsigned database;        /* of the named key */
    char *why;                /* the reason that the named key stays; owned */
    uint64_t staying;         /* the number of keys for which a shared prefix is meant */
    uint64_t covered;         /* the number of keys that begin with the proposal */
    uint64_t covered_unnamed; /* the number of `covered` keys that no proposal names */
    uint64_t equal;           /* the number of keys with this very name */
    uint64_t equal_unnamed;   /* the number of `equal` keys that no proposal names */
} key_proposal_t;

/*  A zeroed census is empty. */
typedef struct {
    bool cautious;         /* A key that must stay and is not excluded would be destroyed. */
    key_table_t groups;    /* of key_groups.h */
    key_group_t rest;      /* the folded groups */
    key_table_t proposals; /* by prefix; `data` is a key_proposal_t */
    size_t proposed[KEY_PROPOSAL_SHARED + 1]; /* by kind */
    bool sizes[LIMIT_KEY_BYTES + 1];          /* A proposal has this size. */
} key_census_t;

void key_census_clear (key_census_t *self);

/*  The first scan: counts a key that exists, and notes a key that must stay, with the reason. */
void key_census_count (key_census_t *self, const redis_key_t *key);
void key_census_keep (key_census_t *self, const redis_key_t *key, const char *why);
/*  Returns the proposal of a queue that has this name, or NULL. */
const key_proposal_t *key_census_find_queue (const key_census_t *self, bytes_t name);

/*  Ends the first scan. Returns true if there are proposals, which need a second one. */
bool key_census_propose (key_census_t *self);
void key_census_cover (key_census_t *self, const redis_key_t *key);

/*  Returns true if the proposal in this row becomes an exclusion. */
bool key_census_is_chosen (const key_census_t *self, const key_row_t *row);
/*  Returns true if the exclusion in this row is of the name alone, and not of a prefix. */
bool key_census_is_exact (const key_row_t *row);
/*  Returns the number of keys that must stay, but that no exclusion is known to cover. */
uint64_t key_census_uncovered (const key_census_t *self);

#endif
