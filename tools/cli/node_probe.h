/*  node_probe.h - whether a secure node is alive, for a gateway that has no credentials. */
#ifndef CARTWHEEL_NODE_PROBE_H
#define CARTWHEEL_NODE_PROBE_H

#include "options.h"

/*  Returns true if a node greets with CURVE within the time-out. A hung or open node does not.
 *  `spare` is that of a token, or 0. */
bool node_probe (const options_t *options, uint16_t spare);

#endif
