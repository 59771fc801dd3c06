/*  latency_sampler.h - counts the late probes that are this member's own fault.
 *
 *  A node that loses packets is late toward all peers, and a healthy node only toward that one. So
 *  a member probes other nodes of its region, and leaves its worst one or two out of the count.
 *  Probes and heartbeats spread the result; actors/coordinator/reports/slow_member.h compares it.
 *
 *  The failure detector's probes are too few for that, and their fixed period can miss each pause
 *  of a node that stutters. These *samples* go at random times, one at a time: about one a second,
 *  and ten after a sign of trouble. One that this member sends late counts as late too. The failure
 *  detector sees none of them.
 *
 *  A sample is late after 100 ms, plus the usual round trip if it goes to another zone. A member
 *  stops counting as slow about 10 s after its last late sample.
 */
#ifndef CARTWHEEL_LATENCY_SAMPLER_H
#define CARTWHEEL_LATENCY_SAMPLER_H

#include "core/effects.h"
#include "core/rng.h"

#define LATENCY_SAMPLER_COUNT 256u

typedef struct gossip gossip_t;

/*  FIELDS_SAMPLES of messages/catalogue_probe.h. */
typedef struct {
    uint16_t probes, late_probes, late_ms;
} latency_report_t;

/*  Initializes the fields of a latency_report_t from any record that has them. */
#define LATENCY_REPORT_OF(from) \
    .probes = (from)->probes, .late_probes = (from)->late_probes, .late_ms = (from)->late_ms

typedef struct {
    uint64_t at_us;
    /* A hash of the probed node's name, or 0 if this member has sent the probe late. */
    uint32_t target;
    uint16_t late_ms; /* How long a late probe took, or 0 if the probe was timely. */
} latency_sample_t;

/*  It begins zeroed. */
typedef struct {
    latency_sample_t samples[LATENCY_SAMPLER_COUNT]; /* The latest samples, in a ring buffer. */
    size_t taken;                                    /* The number of samples so far. */
    /* When the next sample is due, or the wait for `asked` ends; 0 if that is not set. */
    uint64_t due_us;
    uint64_t asked;    /* the member that owes an answer; 0: none */
    uint64_t sent_us;  /* When the probe to `asked` was sent. */
    uint64_t alert_us; /* Samples are frequent until this time. */
    latency_report_t report;
} latency_sampler_t;

/*  `targets` are those of `count` members, at least one. Returns the index of a random member. All
 *  nodes are equally likely: if one with many shards took most samples and were left out, few
 *  would count, and this member would seem healthier than its peers. */
size_t latency_sampler_draw (rng_t *rng, const uint32_t *targets, size_t count);
/*  Sends a sample if one is due, and sets the next tick. `said` is what a probe reports. */
void latency_sampler_tick (gossip_t *self, const probe_t *said);
/*  Call with each probe_reply. Returns true if it answers the open sample. */
bool latency_sampler_take (gossip_t *self, uint64_t node, const probe_reply_t *reply);
/*  Renews `report`. Call once a second. */
void latency_sampler_beat (latency_sampler_t *self, uint64_t now_us);

#endif
