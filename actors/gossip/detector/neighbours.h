/*  neighbours.h - the few members with which a node of a large cluster gossips.
 *
 *  A connection takes about 85 KB, and one that is opened for each message takes CPU time. So a
 *  node keeps to about 12 neighbours, and the runtime closes its other connections. A hash of two
 *  ids decides whether the nodes are neighbours, so both agree, and replies need no further
 *  connection. News spreads in such a random graph nearly as fast as among all members.
 */
#ifndef CARTWHEEL_NEIGHBOURS_H
#define CARTWHEEL_NEIGHBOURS_H

#include <stddef.h>
#include <stdint.h>

#define NEIGHBOURS_MEAN 12u
#define NEIGHBOURS_MIN 4u

/*  `nodes` are `count` candidates among the `peers` other members of node `own`. Moves the
 *  neighbours to the front, and returns their number. If they are fewer than NEIGHBOURS_MIN, or
 *  the peers are at most twice NEIGHBOURS_MEAN, it changes nothing and returns `count`. */
size_t neighbours_select (uint64_t own, size_t peers, uint64_t *nodes, size_t count);

#endif
