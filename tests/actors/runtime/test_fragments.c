/*  test_fragments.c - large frames between nodes: splitting, reassembly, and missing fragments. */
#include "toys.h"

#include "actors/runtime/net/fragments.h"
#include "actors/runtime/net/socket.h"

#define PART 100u
#define COUNT_MAX 10000u

static bytes_t s_frame (size_t size, uint64_t seed)
{
    uint8_t *data = memory_new (1, size);
    for (size_t i = 0; i < size; i++)
        data[i] = (uint8_t) (seed + i * 31 + i / 251);
    return bytes_own (data, size);
}

/*  The messages that a frame becomes on its way. */
typedef struct {
    bytes_t items[200];
    size_t count;
} cut_t;

static cut_t s_cut (bytes_t frame, uint64_t number)
{
    bytes_t lent = bytes_lend (frame);
    cut_t cut = {.count = 0};
    void *to = socket_new (ZMQ_PULL);
    void *from = socket_new (ZMQ_PUSH);
    char endpoint[64]; /* that no former socket has, which may not be closed yet */
    snprintf (endpoint, sizeof endpoint, "inproc://parts-%llu",
              (unsigned long long) host_now_us ());
    cr_assert_eq (zmq_bind (zsock_resolve (to), endpoint), 0);
    cr_assert_eq (zmq_connect (zsock_resolve (from), endpoint), 0);
    send_window_t *window = send_window_new (NULL, 1u << 20);
    cr_assert_eq (
        fragments_send (window, zsock_resolve (from), bytes_view (NULL, 0), &lent, PART, number),
        0);
    zmq_msg_t message;
    zmq_msg_init (&message);
    while (socket_receive (zsock_resolve (to), &message) >= 0) {
        cr_assert_leq (zmq_msg_size (&message), PART + FRAGMENTS_HEAD_BYTES);
        cut.items[cut.count++] = bytes_copy (zmq_msg_data (&message), zmq_msg_size (&message));
    }
    zmq_msg_close (&message);
    cr_assert_eq (send_window_held (window), 0);
    send_window_destroy (&window);
    socket_close (&from);
    socket_close (&to);
    return cut;
}

static void s_clear (cut_t *cut)
{
    while (cut->count > 0)
        bytes_clear (&cut->items[--cut->count]);
}

static fragments_outcome_t s_join (fragments_t *fragments, const char *source, bytes_t fragment,
                                   uint64_t now_us, bytes_t *frame)
{
    return fragments_join (fragments, bytes_text (source), fragment, now_us, frame);
}

Test (fragments, a_small_frame_travels_as_it_is)
{
    bytes_t frame = s_frame (PART, 1);
    cut_t cut = s_cut (frame, 1);
    cr_assert_eq (cut.count, 1);
    cr_assert (bytes_equal (cut.items[0], frame));
    cr_assert_not (fragments_is_fragment (bytes_text ("\x99\x01")));
    cr_assert_not (fragments_is_fragment (bytes_view (NULL, 0)));
    s_clear (&cut);
    bytes_clear (&frame);
}

Test (fragments, what_is_cut_is_joined)
{
    fragments_t *fragments = fragments_new (COUNT_MAX);
    for (size_t size = PART + 1; size < 12 * PART; size += 37) {
        bytes_t frame = s_frame (size, size);
        cut_t cut = s_cut (frame, size);
        cr_assert_eq (cut.count, (size + PART - 1) / PART);
        bytes_t joined = bytes_view (NULL, 0);
        bytes_t beginning = fragments_beginning (cut.items[0]);
        cr_assert_eq (memcmp (beginning.data, frame.data, beginning.size), 0);
        for (size_t i = 0; i < cut.count; i++) {
            cr_assert (fragments_is_fragment (cut.items[i]));
            cr_assert_eq (fragments_beginning (cut.items[i]).size > 0, i == 0);
            fragments_outcome_t outcome = s_join (fragments, "peer", cut.items[i], 0, &joined);
            cr_assert_eq (outcome, i + 1 < cut.count ? FRAGMENTS_WAIT : FRAGMENTS_WHOLE);
        }
        cr_assert (bytes_equal (joined, frame));
        cr_assert_eq (fragments_held (fragments), 0);
        bytes_clear (&joined);
        bytes_clear (&frame);
        s_clear (&cut);
    }
    fragments_destroy (&fragments);
    fragments_destroy (&fragments);
}

Test (fragments, connections_are_told_apart)
{
    fragments_t *fragments = fragments_new (COUNT_MAX);
    bytes_t frames[2] = {s_frame (5 * PART, 1), s_frame (5 * PART, 2)};
    cut_t cuts[2] = {s_cut (frames[0], 7), s_cut (frames[1], 7)};
    bytes_t joined;
    for (size_t i = 0; i < 5; i++) {
        cr_assert_eq (s_join (fragments, "one", cuts[0].items[i], 0, &joined),
                      i < 4 ? FRAGMENTS_WAIT : FRAGMENTS_WHOLE);
        if (i == 4) {
            cr_assert (bytes_equal (joined, frames[0]));
            bytes_clear (&joined);
        }
        cr_assert_eq (s_join (fragments, "other", cuts[1].items[i], 0, &joined),
                      i < 4 ? FRAGMENTS_WAIT : FRAGMENTS_WHOLE);
    }
    cr_assert (bytes_equal (joined, frames[1]));
    bytes_clear (&joined);
    for (size_t i = 0; i < 2; i++) {
        bytes_clear (&frames[i]);
        s_clear (&cuts[i]);
    }
    fragments_destroy (&fragments);
}

/*  Whether the frame is whole after its fragments but for number `without`. */
static bool s_is_whole_without (fragments_t *fragments, const cut_t *cut, size_t without,
                                size_t *lost)
{
    bytes_t joined = bytes_view (NULL, 0);
    bool whole = false;
    for (size_t i = 0; i < cut->count; i++) {
        if (i == without)
            continue;
        fragments_outcome_t outcome = s_join (fragments, "peer", cut->items[i], 0, &joined);
        whole = whole || outcome == FRAGMENTS_WHOLE;
        *lost += outcome == FRAGMENTS_LOST;
    }
    bytes_clear (&joined);
    return whole;
}

Test (fragments, a_missing_fragment_costs_its_frame_and_no_other)
{
    fragments_t *fragments = fragments_new (COUNT_MAX);
    bytes_t frame = s_frame (5 * PART, 1);
    cut_t cut = s_cut (frame, 1);
    cut_t next = s_cut (frame, 2);
    for (size_t without = 0; without < cut.count; without++) {
        size_t lost = 0;
        cr_assert_not (s_is_whole_without (fragments, &cut, without, &lost));
        cr_assert_eq (lost > 0, without < 4, "without %zu", without);
        lost = 0;
        cr_assert (s_is_whole_without (fragments, &next, SIZE_MAX, &lost));
        cr_assert_eq (lost, 0);
        cr_assert_eq (fragments_held (fragments), 0);
    }
    s_clear (&cut);
    s_clear (&next);
    bytes_clear (&frame);
    fragments_destroy (&fragments);
}

Test (fragments, there_is_never_more_than_the_bound)
{
    fragments_t *fragments = fragments_new (COUNT_MAX);
    bytes_t frame = s_frame (40 * PART, 1);
    cut_t cut = s_cut (frame, 1);
    bytes_t joined;
    char source[32];
    for (unsigned peer = 0; peer < 50; peer++) {
        snprintf (source, sizeof source, "peer %u", peer);
        for (size_t i = 0; i + 1 < cut.count; i++) {
            cr_assert_eq (s_join (fragments, source, cut.items[i], peer, &joined), FRAGMENTS_WAIT);
            cr_assert_leq (fragments_held (fragments), COUNT_MAX);
        }
    }
    /* The newest remain: the oldest were evicted. */
    cr_assert_eq (s_join (fragments, "peer 49", cut.items[39], 50, &joined), FRAGMENTS_WHOLE);
    bytes_clear (&joined);
    cr_assert_eq (s_join (fragments, "peer 0", cut.items[39], 50, &joined), FRAGMENTS_LOST);
    cr_assert_eq (fragments_expire (fragments, 10000000), 0);
    cr_assert_gt (fragments_expire (fragments, 20000000), 0);
    cr_assert_eq (fragments_held (fragments), 0);
    s_clear (&cut);
    bytes_clear (&frame);

    frame = s_frame (COUNT_MAX + 1, 1); /* more than may ever be held */
    cut = s_cut (frame, 2);
    cr_assert_eq (s_join (fragments, "peer", cut.items[0], 0, &joined), FRAGMENTS_LOST);
    cr_assert_eq (fragments_held (fragments), 0);
    s_clear (&cut);
    bytes_clear (&frame);
    fragments_destroy (&fragments);
}

Test (fragments, garbage_is_lost)
{
    fragments_t *fragments = fragments_new (COUNT_MAX);
    bytes_t frame = s_frame (3 * PART, 1);
    cut_t cut = s_cut (frame, 1);
    bytes_t joined;
    uint8_t fragment[PART + FRAGMENTS_HEAD_BYTES];
    for (size_t size = 1; size <= FRAGMENTS_HEAD_BYTES; size++) {
        cr_assert_eq (s_join (fragments, "peer", bytes_view (cut.items[0].data, size), 0, &joined),
                      FRAGMENTS_LOST);
        cr_assert_eq (fragments_beginning (bytes_view (cut.items[0].data, size)).size, 0);
    }
    for (size_t at = 1; at < FRAGMENTS_HEAD_BYTES;
         at++) { /* each byte of the head of the second fragment */
        cr_assert_eq (s_join (fragments, "peer", cut.items[0], 0, &joined), FRAGMENTS_WAIT);
        memcpy (fragment, cut.items[1].data, sizeof fragment);
        fragment[at] ^= 1;
        cr_assert_eq (
            s_join (fragments, "peer", bytes_view (fragment, sizeof fragment), 0, &joined),
            FRAGMENTS_LOST, "%zu", at);
        cr_assert_eq (fragments_held (fragments), 0);
    }
    memcpy (fragment, cut.items[0].data,
            sizeof fragment); /* a fragment that is a whole frame, and a longer one */
    fragment[24] = PART;
    fragment[23] = 0;
    cr_assert_eq (s_join (fragments, "peer", bytes_view (fragment, sizeof fragment), 0, &joined),
                  FRAGMENTS_LOST);
    fragment[24] = PART - 1;
    cr_assert_eq (s_join (fragments, "peer", bytes_view (fragment, sizeof fragment), 0, &joined),
                  FRAGMENTS_LOST);
    s_clear (&cut);
    bytes_clear (&frame);
    fragments_destroy (&fragments);
}
