/*  gateways.h - runs Redis gateways (gateway_state.h) beside the nodes, and carries the commands of
 *  their clients. A client is a number, and sends again only after it has all its replies.
 */
#ifndef CARTWHEEL_SIM_GATEWAYS_H
#define CARTWHEEL_SIM_GATEWAYS_H

#include "gateway_state.h"
#include "simulator/sim_state.h"

/*  Lets the run start gateways, which run this program. Call it before the run begins. */
void gateways_install (sim_t *sim, const gateway_program_t *program);
/*  Returns the gateways of a run that has had gateways_install. */
gateways_t *gateways_of (const sim_t *sim);

/*  Starts `count` gateways. Gateway i stands beside node i, and is given that node or up to three.
 *  With --no-discovery it knows only that node, so a key's writes have several proposers.
 *  `options` must outlive them. No other gateways may run. Without a listener, use gateways_ask. */
void gateways_start (sim_t *sim, uint32_t count, const char *options,
                     gateway_listener_fn *listener);
/*  Works as gateways_start, but `given` has a bit for each given node of each gateway: up to
 *  three. */
void gateways_start_given (sim_t *sim, uint32_t count, const uint32_t *given, const char *options,
                           gateway_listener_fn *listener);
/*  Kills all gateways, if any run. */
void gateways_stop (sim_t *sim);

/*  Sends an inline command. */
void gateways_send (sim_t *sim, uint32_t gateway, uint32_t client, const char *format, ...)
    __attribute__ ((format (printf, 4, 5)));
/*  Sends several inline commands at once. Each ends with a newline. */
void gateways_send_pipeline (sim_t *sim, uint32_t gateway, uint32_t client, bytes_t lines);
/*  Closes a client's connection for good. The listener still gets the replies to its commands. */
void gateways_hang_up (sim_t *sim, uint32_t gateway, uint32_t client);
/*  Sends one as client 0, and waits. Returns the reply, which is valid until the next call. If none
 *  comes, it fails `answered`, and returns no bytes. */
bytes_t gateways_ask (sim_t *sim, uint32_t gateway, const char *command);
/*  Sends a command of any size. The words `HTTP KEY VALUE` stand for a PUT of the HTTP
 *  gateway, whose reply is `+OK` or an error. `HTTP KEY` is a GET. */
void gateways_send_words (sim_t *sim, uint32_t gateway, uint32_t client, const bytes_t *words,
                          size_t count);

/*  Kills a gateway, and starts it again. Its open commands get no reply. Do not call this from the
 *  listener. */
void gateways_restart (sim_t *sim, uint32_t gateway);
/*  Stops a gateway for a while, as SIGSTOP does. */
void gateways_pause (sim_t *sim, uint32_t gateway, uint64_t length_us);

#endif
