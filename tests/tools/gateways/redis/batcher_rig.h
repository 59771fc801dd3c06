/*  batcher_rig.h - runs a gateway's connections and batches on a scripted multiplexer and clock. */
#ifndef CARTWHEEL_BATCHER_RIG_H
#define CARTWHEEL_BATCHER_RIG_H

#include "redis_rig.h"

/*  A story is a list of steps with ` | ` between them. The rig carries out these:
 *
 *      --no-merge        As the first step, these are the options of the gateway.
 *      regions           The cluster gets a second region.
 *      unsurveyed        The gateway has yet to learn the cluster's n and regions.
 *      stops             The gateway gets SIGTERM.
 *      sends away        It sends its clients away, as one that is not ready does.
 *      publishes         It publishes an event on the channel `c`.
 *      users             It demands tokens. `known` is proven; any other waits for `token proven`.
 *      a> INCR k         The client `a` sends inline commands, with a LF between them.
 *      a leaves          It closes its connection; `a leaves soon`: as the next request is sent.
 *      a half-closes     It ends its input to the gateway, and still reads.
 *      a is huge         It holds more memory than the gateway allows.
 *      a is a sentinel's It counts as a connection to the port of --sentinel.
 *      a logs in         It gets a login of its own.
 *      a is clogged      Too many replies wait behind its oldest command, until `a is unclogged`.
 *      <- tag 7 =5       The oldest open request is answered with a key as in redis_rig.h.
 *      <- tag 7.1 =5     Likewise, after a plain write: the revision is still 7.
 *      <- state f =      A get of the raw state finds these fields, oldest first; `=`: a string.
 *      <- changed        It ends with this status, and perhaps a reason. `ok` is for a write,
 *                        which gives the key the tag 99.
 *      <- late timeout   It fails although the key has a majority.
 *      <- slow timeout   It fails at its deadline; `silent`: and no node has answered.
 *      <- resent changed An earlier sending of the request may have arrived.
 *      <- likely         A get is `unavailable` with this absence; also `doubtful` and `no_owner`.
 *      <- hinted =5      Only fallbacks have answered it.
 *      <- behind =5      Its owners are catching up.
 *      <- expiring @500  The context shows that the expiry time is the key's, and not a value's.
 *      <- contested      A write is `ok`, but not `uncontested`.
 *      <- granted        A turn comes at once; `waited`: after others; `ok`: not at all.
 *      <-2 ok            The second oldest does.
 *      +500              So many ms pass.
 *      sleeps 500        They pass while the gateway stands still.
 *      busy              Other clients send 300 reads, of which the nodes answer 50 a second.
 *      stuck             The nodes answer none of them.
 *      rush, jam         Like `busy` and `stuck`, with deletes of missing keys in place of reads.
 *      silence           No node answers pings, until a request is answered or `nodes answer`.
 *      flood SET %s v    Other clients send 600 such commands, each on a key of its own.
 *      loaded            Large values of other clients fill the window of bytes.
 *
 *  All else that happens must stand in the story, in its order. `...` stands for any text:
 *
 *      -> get k decided  The gateway sends a request. `sloppy` means that it lacks `strict`.
 *      -> turn k ask     It sends a step of a turn. `ask again` has the name of the last ask.
 *      -> resend 3000    It gives a write that is `unknown` so many further ms.
 *      a< :6             A client gets replies, with a blank for each CRLF.
 *      connections 1     The gateway has so many connections.
 *      others 512        It has sent so many requests for the other clients.
 *      moved 1           The gateway has tried to move to another node; 0: it has not.
 *      merged 1          This many commands were counted as merged; `spared 1` likewise.
 *
 *  No request may be open at the end. The cluster has n = 3, and r = w = 2.
 */
typedef struct {
    const char *name, *story;
} batcher_case_t;

void batcher_rig_run (const batcher_case_t *cases, size_t count);
#define BATCHER_RIG_RUN(table) batcher_rig_run (table, COUNT_OF (table))

#endif
