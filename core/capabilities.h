/*  capabilities.h - what only newer programs understand, a bit each: how old and new nodes form
 *  one cluster.
 *
 *  A node that does not know a thing loses it when it writes a state back. So nothing that needs a
 *  capability is stored before every member has said that it knows it. From the first use on the
 *  capability is `used`, for good, and who does not know it may not join any more. Both travel in
 *  one number: what a node knows in the low half, what is used in the high one.
 */
#ifndef CARTWHEEL_CAPABILITIES_H
#define CARTWHEEL_CAPABILITIES_H

#include <stdint.h>

#define CAPABILITY_TYPES 1u /* values that end, fields, counts: the tails of sibling and context */
#define CAPABILITY_BUNDLES 2u /* several frames in one message; between two nodes, never `used` */
#define CAPABILITY_HEARTBEATS 4u /* probes pass on heartbeats; between two nodes, never `used` */

/*  All that this program knows. */
#define CAPABILITIES_KNOWN (CAPABILITY_TYPES | CAPABILITY_BUNDLES | CAPABILITY_HEARTBEATS)

#define CAPABILITIES_SAY(known, used) ((uint64_t) (used) << 32 | (known))
#define CAPABILITIES_USED(said) ((uint32_t) ((said) >> 32))
#define CAPABILITIES_LACKING(said, wanted) ((wanted) & ~(uint32_t) (said))

#endif
