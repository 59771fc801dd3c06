/*  test_transport_curve.c - large frames with CURVE, which adds bytes to each ZeroMQ message. */
#include "transport_rig.h"

#include "actors/runtime/net/zap.h"
#include "actors/runtime/net/fragments.h"
#include "messages/certificate.h"

/*  Node 1's coordinator and node 2's replica, which have one key and one ZAP handler. */
typedef struct {
    curve_t curve;
    log_t log;
    zap_t *zap;
    prefix_t prefixes[2];
    drop_counters_t drops[2];
    endpoint_text_t endpoints[2];
    transport_t *coordinator;
    transport_t *replica;
} rig_t;

static void s_make_keys (rig_t *rig)
{
    char public_key[CERTIFICATE_KEY_CHARS + 1], secret_key[CERTIFICATE_KEY_CHARS + 1];
    cr_assert_eq (zmq_curve_keypair (public_key, secret_key), 0);
    zmq_z85_decode (rig->curve.public_key, public_key);
    zmq_z85_decode (rig->curve.secret_key, secret_key);
    rig->curve.context = zmq_ctx_new ();
    log_init (&rig->log, "node1", LEVEL_ERROR);
    message_t *allowed_keys = message_new (MESSAGE_allowed_keys);
    public_key_t key = {.key = bytes_text (public_key)};
    allowed_keys->allowed_keys.nodes = (public_key_list_t){.items = &key, .count = 1};
    rig->zap = zap_new (&rig->curve, &rig->prefixes[0], &rig->log, allowed_keys);
    cr_assert_not_null (rig->zap);
    allowed_keys->allowed_keys.nodes = (public_key_list_t){.count = 0};
    message_destroy (&allowed_keys);
}

static void s_learn (const rig_t *rig, transport_t *transport, uint64_t node)
{
    member_t members[2];
    snapshot_t snapshot = toys_snapshot (node, members, 2, rig->endpoints);
    for (size_t i = 0; i < 2; i++)
        members[i].public_key = bytes_view ((void *) rig->curve.public_key, LIMIT_PUBLIC_KEY_BYTES);
    char text[CERTIFICATE_KEY_CHARS + 1], why[LIMIT_SENTENCE_BYTES];
    certificate_encode (rig->curve.public_key, text);
    const allowed_keys_t allowed_keys = {.nodes = {&(public_key_t){bytes_text (text)}, 1}};
    cr_assert_eq (transport_trust (transport, &allowed_keys, why), 0);
    transport_learn (transport, &snapshot);
}

static void s_init (rig_t *rig)
{
    memset (rig, 0, sizeof *rig);
    for (int i = 0; i < 2; i++) {
        rig->prefixes[i] = prefix_new ();
        rig->endpoints[i] = loopback_endpoint ();
    }
    s_make_keys (rig);
    const transport_options_t options = {
        .prefix = &rig->prefixes[0],
        .role = ROLE_COORDINATOR,
        .nonce = 100,
        .curve = &rig->curve,
        .drops = &rig->drops[0],
    };
    rig->coordinator = transport_new (&options, NULL);
    s_learn (rig, rig->coordinator, 1);
}

static void s_open_replica (rig_t *rig)
{
    char why[LIMIT_SENTENCE_BYTES] = "";
    const transport_options_t options = {
        .prefix = &rig->prefixes[1],
        .role = ROLE_REPLICA,
        .nonce = 200,
        .peers = {.setting = "listen/peer",
                  .endpoint = rig->endpoints[1].text,
                  .curve = &rig->curve},
        .curve = &rig->curve,
        .drops = &rig->drops[1],
    };
    rig->replica = transport_new (&options, why);
    cr_assert_not_null (rig->replica, "%s", why);
    s_learn (rig, rig->replica, 2);
}

static void s_clear (rig_t *rig)
{
    transport_destroy (&rig->coordinator);
    transport_destroy (&rig->replica);
    zap_destroy (&rig->zap);
    zmq_ctx_term (rig->curve.context);
}

static message_t *s_state (message_type_t type, size_t size)
{
    message_t *message = message_new (type);
    bytes_t state = bytes_own (memory_new (1, size), size);
    if (type == MESSAGE_replicate) {
        message->replicate.key = bytes_copy ("key", 3);
        message->replicate.state = state;
    } else
        message->read_reply.state = state;
    return message;
}

/*  Sends states of this size until one arrives. Those sent before the connection may be lost. */
static void s_carry (transport_t *from, transport_t *to, address_t target, message_type_t type,
                     size_t size)
{
    message_t *heard = NULL;
    AWAIT (({
        message_t *message = s_state (type, size);
        transport_rig_post (from, target, &message);
        cr_assert_null (transport_rig_poll (from, 0));
        (heard = transport_rig_poll (to, 1000)) != NULL;
    }));
    bytes_t state = type == MESSAGE_replicate ? heard->replicate.state : heard->read_reply.state;
    cr_assert_eq (state.size, size);
    message_destroy (&heard);
    while ((heard = transport_rig_poll (to, 0))) /* surplus copies */
        message_destroy (&heard);
}

Test (transport_curve, states_of_any_size_arrive)
{
    rig_t rig;
    s_init (&rig);
    s_open_replica (&rig);
    static const size_t sizes[] = {1000, LIMIT_FRAGMENT_BYTES - 100, LIMIT_FRAGMENT_BYTES,
                                   9u << 20};
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        s_carry (rig.coordinator, rig.replica, (address_t){2, ROLE_REPLICA}, MESSAGE_replicate,
                 sizes[i]);
        s_carry (rig.replica, rig.coordinator, (address_t){1, ROLE_COORDINATOR}, MESSAGE_read_reply,
                 sizes[i]);
    }
    s_clear (&rig);
}

/*  The socket of a replica of release 0.3.0, whose size limit omits CURVE's overhead. */
static void *s_former_replica (const rig_t *rig)
{
    char why[LIMIT_SENTENCE_BYTES] = "";
    void *router = socket_open (&rig->curve, ZMQ_ROUTER);
    const int64_t max = 2 * 1024 * 1024 + FRAGMENTS_HEAD_BYTES;
    zmq_setsockopt (router, ZMQ_MAXMSGSIZE, &max, sizeof max);
    const listen_t listen = {
        .setting = "listen/peer", .endpoint = rig->endpoints[1].text, .curve = &rig->curve};
    cr_assert_eq (socket_bind (router, listen, why), 0, "%s", why);
    return router;
}

/*  Reads a message of the socket, if one comes; its size without the routing id, or 0. */
static size_t s_read (void *router)
{
    zmq_msg_t frame;
    zmq_msg_init (&frame);
    size_t size = 0;
    if (toys_readable (router, 1000) && socket_receive (router, &frame) >= 0 &&
        socket_receive (router, &frame) >= 0)
        size = zmq_msg_size (&frame);
    zmq_msg_close (&frame);
    return size;
}

Test (transport_curve, a_node_of_0_3_0_takes_what_it_is_sent)
{
    rig_t rig;
    s_init (&rig);
    void *router = s_former_replica (&rig);
    const size_t size = 5u << 20;
    size_t got = 0;
    AWAIT (({ /* all parts of one state, behind each other */
              message_t *message = s_state (MESSAGE_replicate, size);
              transport_rig_post (rig.coordinator, (address_t){2, ROLE_REPLICA}, &message);
              cr_assert_null (transport_rig_poll (rig.coordinator, 0));
              got = 0;
              for (size_t fragment; got < size && (fragment = s_read (router)) > 0;)
                  got += fragment;
              got >= size;
    }));
    socket_close (&router);
    s_clear (&rig);
}
