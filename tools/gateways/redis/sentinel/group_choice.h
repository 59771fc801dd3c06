/*  group_choice.h - which gateway of a Sentinel group is the master, and which are members; pure.
 *
 *  Each gateway is a true master, so the choice only steers clients, and needs no election. A
 *  gateway takes a *rank* above all that it knows whenever it begins to serve: after its start, a
 *  pause, or an outage of its nodes. So one that returns takes no clients back. A gateway whose own
 *  token is refused also moves behind each member whose token is not.
 *
 *  The master is the lowest rank among the gateway itself and the members that follow no other,
 *  because clients check the role. A gateway follows only a lower rank, so the choices settle, and
 *  gateways that reach each other agree.
 *
 *  Clients send their password to the master. So an answer keeps nobody in the group: only the
 *  nodes' lists do, and those need a valid token.
 */
#ifndef CARTWHEEL_GROUP_CHOICE_H
#define CARTWHEEL_GROUP_CHOICE_H

#include <stddef.h>
#include <stdint.h>

/*  When the master is lost, the next rank has this long to notice that too, and to stop following.
 *  Without the wait, each gateway would name itself for a moment. */
constexpr uint64_t GROUP_CHOICE_SUCCESSION_MS = 1'500;
/*  So many searches in a row must miss a member, beyond those that it takes to ask each node. */
#define GROUP_CHOICE_MISSES_COUNT 20u

/*  What a gateway says of itself. */
typedef struct {
    uint64_t rank; /* 0: it does not serve */
    bool follows;  /* It names another gateway as the master. */
    bool refused;  /* The nodes refuse its own credentials. */
} group_claim_t;

/*  What a gateway knows of another member. */
typedef struct {
    uint64_t instance;
    group_claim_t claim; /* in its last answer; zero after a failure */
    bool tried;          /* A question has had its answer, or has failed. */
    size_t misses;       /* searches since the last one that has listed it */
} group_standing_t;

/*  Set `instance` and `master` to the gateway's instance, and zero the rest. After a pause of the
 *  process, set the rank to 0. */
typedef struct {
    uint64_t instance, master;
    group_claim_t claim;
    bool known;             /* The first search has ended, and each member was tried. */
    uint64_t succession_ms; /* when the wait for the next rank ends; 0: there is none */
} group_choice_t;

typedef struct {
    uint64_t now_ms, wall_ms; /* by a monotonic clock, and since 1970 */
    bool searched;            /* A search has ended, perhaps without an answer. */
    bool ready, refused;      /* of this gateway */
    const group_standing_t *const *members;
    size_t count;
} group_view_t;

/*  The end of a search. */
typedef struct {
    bool own;                  /* A node has answered the gateway's own credentials. */
    size_t found;              /* gateways of the group */
    size_t searches_per_cycle; /* A cycle of searches asks each node once. */
} group_result_t;

/*  Brings the claim and the master up to date. */
void group_choice_review (group_choice_t *self, const group_view_t *view);
/*  Notes whether a search has listed a member. Returns false if it is a member no longer. */
bool group_choice_keeps (group_standing_t *member, bool listed, group_result_t search);

#endif
