/*  test_transport_names.c - connections to nodes with host names, and to a node that used CURVE by
 *  mistake.
 */
#include "tests/fake_names.h"

#include "transport_rig.h"

constexpr int64_t GREETING_BYTES = 64;

/*  Node 1's coordinator, and a replica that is node 2, by a name, and node 3, by its address. */
typedef struct {
    prefix_t prefixes[2];
    drop_counters_t drops[2];
    endpoint_text_t endpoints[3];
    char here[64]; /* this process's own address, which node 3 is known by */
    int port;
    resolver_t *resolver;
    transport_t *coordinator;
    transport_t *replica;
} rig_t;

/*  NULL when the port is still taken, or there is no such address. */
static transport_t *s_replica (rig_t *rig, const char *address)
{
    char why[LIMIT_SENTENCE_BYTES] = "", endpoint[64];
    snprintf (endpoint, sizeof endpoint, "tcp://%s:%d", address, rig->port);
    rig->prefixes[1] = prefix_new ();
    const transport_options_t options = {
        .prefix = &rig->prefixes[1],
        .role = ROLE_REPLICA,
        .nonce = 200,
        .peers = {.setting = "listen/peer", .endpoint = endpoint},
        .drops = &rig->drops[1],
    };
    transport_t *replica = transport_new (&options, why);
    member_t members[3];
    snapshot_t snapshot = toys_snapshot (2, members, 3, rig->endpoints);
    if (replica)
        transport_learn (replica, &snapshot);
    return replica;
}

static void s_init (rig_t *rig)
{
    memset (rig, 0, sizeof *rig);
    rig->prefixes[0] = prefix_new ();
    rig->resolver = resolver_new ();
    rig->endpoints[0] = loopback_endpoint ();
    rig->endpoints[2] = loopback_endpoint ();
    const char *host = rig->endpoints[2].text + strlen ("tcp://"), *colon = strchr (host, ':');
    snprintf (rig->here, sizeof rig->here, "%.*s", (int) (colon - host), host);
    rig->port = (int) strtol (colon + 1, NULL, 10);
    snprintf (rig->endpoints[1].text, sizeof rig->endpoints[1].text, "tcp://n2.toys:%d", rig->port);
    const transport_options_t options = {
        .prefix = &rig->prefixes[0],
        .role = ROLE_COORDINATOR,
        .nonce = 100,
        .resolver = rig->resolver,
        .eager = true,
        .drops = &rig->drops[0],
    };
    rig->coordinator = transport_new (&options, NULL);
}

static void s_learn (rig_t *rig)
{
    member_t members[3];
    snapshot_t snapshot = toys_snapshot (1, members, 3, rig->endpoints);
    transport_learn (rig->coordinator, &snapshot);
}

static void s_clear (rig_t *rig)
{
    transport_destroy (&rig->coordinator);
    transport_destroy (&rig->replica);
    resolver_destroy (&rig->resolver);
}

/*  Sends to the node until `replica` receives a message. */
static void s_reach (rig_t *rig, uint64_t node, transport_t *replica)
{
    static uint64_t request = 0;
    request++;
    bool heard = false;
    AWAIT (({
        message_t *message = transport_rig_scan (request);
        transport_rig_post (rig->coordinator, (address_t){node, ROLE_REPLICA}, &message);
        cr_assert_null (transport_rig_poll (rig->coordinator, 5));
        while ((message = transport_rig_poll (replica, 5))) {
            heard = heard || message->scan.request == request;
            message_destroy (&message);
        }
        heard;
    }));
}

Test (transport_names, a_silent_name_server_holds_up_nobody)
{
    rig_t rig;
    s_init (&rig);
    fake_names_set (rig.here);
    atomic_store (&fake_names.silent, true);
    cr_assert_not_null (rig.replica = s_replica (&rig, rig.here));
    s_learn (&rig);
    AWAIT (atomic_load (&fake_names.asked) > 0);
    s_reach (&rig, 3, rig.replica);
    atomic_store (&fake_names.silent, false);
    s_reach (&rig, 2, rig.replica);
    s_clear (&rig);
}

Test (transport_names, the_first_frame_waits_for_the_address)
{
    rig_t rig;
    s_init (&rig);
    fake_names_set (rig.here);
    cr_assert_not_null (rig.replica = s_replica (&rig, rig.here));
    s_learn (&rig);
    message_t *message = transport_rig_scan (1), *heard = NULL;
    transport_rig_post (rig.coordinator, (address_t){2, ROLE_REPLICA}, &message);
    AWAIT (({
        cr_assert_null (transport_rig_poll (rig.coordinator, 5));
        (heard = transport_rig_poll (rig.replica, 5)) != NULL;
    }));
    message_destroy (&heard);
    s_clear (&rig);
}

Test (transport_names, each_address_of_a_name_is_tried)
{
    rig_t rig;
    s_init (&rig);
    fake_names_set ("127.0.0.3 127.0.0.2 ::1");
    cr_assert_not_null (rig.replica = s_replica (&rig, "127.0.0.2"));
    s_learn (&rig);
    s_reach (&rig, 2, rig.replica);
    transport_t *other = s_replica (&rig, "[::1]"); /* where the machine has IPv6 */
    if (other) {
        transport_destroy (&rig.replica);
        s_reach (&rig, 2, other);
    }
    transport_destroy (&other);
    s_clear (&rig);
}

Test (transport_names, the_connection_follows_its_name)
{
    rig_t rig;
    s_init (&rig);
    fake_names_set ("127.0.0.2");
    cr_assert_not_null (rig.replica = s_replica (&rig, "127.0.0.2"));
    s_learn (&rig);
    s_reach (&rig, 2, rig.replica);
    transport_t *other = s_replica (&rig, "127.0.0.3"); /* while the former place still answers */
    cr_assert_not_null (other);
    fake_names_set ("127.0.0.3");
    AWAIT (({
        resolver_doubt (rig.resolver, "n2.toys");
        resolver_knows (rig.resolver, "n2.toys", "127.0.0.3");
    }));
    s_reach (&rig, 2, other);
    transport_destroy (&other);
    s_clear (&rig);
}

/*  Takes a connection as a node with CURVE does, until the other side has hung up. */
static void s_speak_curve (rig_t *rig)
{
    static const uint8_t greeting[GREETING_BYTES] = {0xff, [9] = 0x7f, 3,   0,   'C',
                                                     'U',  'R',        'V', 'E', [32] = 1};
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons ((uint16_t) rig->port),
                                        .sin_addr.s_addr = inet_addr (rig->here)};
    int listener = socket (AF_INET, SOCK_STREAM, 0), yes = 1;
    setsockopt (listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    cr_assert_eq (bind (listener, (const struct sockaddr *) &address, sizeof address), 0);
    cr_assert_eq (listen (listener, 8), 0);
    s_learn (rig);
    int peer = accept (listener, NULL, NULL);
    cr_assert_geq (peer, 0);
    cr_assert_eq (send (peer, greeting, sizeof greeting, MSG_NOSIGNAL), GREETING_BYTES);
    uint8_t heard[256];
    while (recv (peer, heard, sizeof heard, 0) > 0)
        continue;
    close (peer);
    close (listener);
}

Test (transport_names, a_node_that_spoke_curve_by_mistake_is_reached_again)
{
    rig_t rig;
    s_init (&rig);
    s_speak_curve (&rig);
    AWAIT ((rig.replica = s_replica (&rig, rig.here)));
    s_reach (&rig, 3, rig.replica);
    s_clear (&rig);
}
