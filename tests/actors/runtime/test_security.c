/*  test_security.c - certificate folders, and the keys that the ZAP handler accepts on each socket.
 *  Two nodes run in one process.
 */
#include "tests/store/folder.h"
#include "toys.h"

#include <sys/stat.h>

#include "actors/runtime/security.h"

typedef struct {
    char public_key[CERTIFICATE_KEY_CHARS + 1];
    char secret_key[CERTIFICATE_KEY_CHARS + 1];
} pair_t;

typedef struct {
    char folder[FOLDER_PATH_BYTES];
    config_t config;
    log_t log;
    prefix_t prefix;
    security_t *security;
    pair_t own;
    void *router; /* listen/client */
    endpoint_text_t endpoint;
    char why[LIMIT_SENTENCE_BYTES];
} rig_t;

static void s_certificate (const char *folder, const char *name, const pair_t *pair, bool secret)
{
    char text[512];
    int size = snprintf (text, sizeof text, "curve\n    public-key = \"%s\"\n", pair->public_key);
    if (secret)
        size += snprintf (text + size, sizeof text - (size_t) size, "    secret-key = \"%s\"\n",
                          pair->secret_key);
    folder_write (folder, name, text, (size_t) size);
}

static pair_t s_pair (void)
{
    pair_t pair;
    cr_assert_eq (zmq_curve_keypair (pair.public_key, pair.secret_key), 0);
    return pair;
}

static char *s_path (const rig_t *rig, char *field, const char *name)
{
    snprintf (field, LIMIT_PATH_BYTES + 1, "%s/%s", rig->folder, name);
    return field;
}

static void s_prepare (rig_t *rig)
{
    memset (rig, 0, sizeof *rig);
    folder_make (rig->folder);
    rig->own = s_pair ();
    s_certificate (rig->folder, "node.cert_secret", &rig->own, true);
    s_path (rig, rig->config.certificate, "node.cert");
    chmod (s_path (rig, (char[LIMIT_PATH_BYTES + 1]){0}, "node.cert_secret"), 0600);
    cr_assert_eq (mkdir (s_path (rig, rig->config.nodes, "nodes"), 0700), 0);
    cr_assert_eq (mkdir (s_path (rig, rig->config.clients, "clients"), 0700), 0);
    s_path (rig, rig->config.operators, "operators"); /* which is not there */
    log_init (&rig->log, "node1", LEVEL_ERROR);
    rig->prefix = prefix_new ();
}

static void s_begin (rig_t *rig)
{
    rig->config.curve = true;
    rig->security = security_new (&rig->config, &rig->log, rig->why);
    cr_assert_not_null (rig->security, "%s", rig->why);
    cr_assert_eq (security_begin (rig->security, &rig->prefix, rig->why), 0, "%s", rig->why);
    const curve_t *curve = security_curve (rig->security);
    rig->endpoint = loopback_endpoint ();
    rig->router = socket_open (curve, ZMQ_ROUTER);
    const listen_t listen = {
        .setting = "listen/client", .endpoint = rig->endpoint.text, .curve = curve};
    cr_assert_eq (socket_bind (rig->router, listen, rig->why), 0, "%s", rig->why);
}

static void s_end (rig_t *rig)
{
    socket_close (&rig->router);
    security_end (rig->security);
    security_destroy (&rig->security);
    folder_remove (rig->folder);
}

/*  A client that sends a message as soon as it is accepted. */
static zsock_t *s_knock (const rig_t *rig, const pair_t *pair)
{
    zsock_t *client = zsock_new (ZMQ_DEALER);
    zsock_set_linger (client, 0);
    zsock_set_curve_serverkey (client, rig->own.public_key);
    zsock_set_curve_publickey (client, pair->public_key);
    zsock_set_curve_secretkey (client, pair->secret_key);
    zmq_connect (zsock_resolve (client), rig->endpoint.text);
    zstr_send (client, "hello");
    return client;
}

/*  Whether a message arrives within `patience_ms`. If so, checks that its sender has this key. */
static bool s_hears (rig_t *rig, const pair_t *pair, int patience_ms)
{
    if (!toys_readable (rig->router, patience_ms))
        return false;
    zmq_msg_t frame;
    zmq_msg_init (&frame);
    cr_assert_geq (socket_receive (rig->router, &frame), 0); /* the identity */
    cr_assert_geq (socket_receive (rig->router, &frame), 0);
    const char *key = zmq_msg_gets (&frame, "User-Id");
    cr_assert_not_null (key);
    cr_assert_str_eq (key, pair->public_key);
    zmq_msg_close (&frame);
    return true;
}

Test (security, each_node_of_a_process_has_its_own_list)
{
    rig_t one, other;
    pair_t client = s_pair ();
    s_prepare (&one);
    s_prepare (&other);
    s_certificate (one.config.clients, "client.cert", &client, false);
    s_begin (&one);
    s_begin (&other);
    zsock_t *at_one = s_knock (&one, &client), *at_other = s_knock (&other, &client);
    cr_assert (s_hears (&one, &client, PATIENCE_US / 1000));
    cr_assert_not (s_hears (&other, &client, 200));
    /* Its certificate comes while it waits. */
    s_certificate (other.config.clients, "client.cert", &client, false);
    cr_assert_eq (security_reload (other.security, other.why), 0, "%s", other.why);
    cr_assert (s_hears (&other, &client, PATIENCE_US / 1000));
    zsock_destroy (&at_one);
    zsock_destroy (&at_other);
    s_end (&one);
    s_end (&other);
}

Test (security, certificates_of_nodes_are_not_those_of_clients)
{
    rig_t rig;
    pair_t node = s_pair ();
    s_prepare (&rig);
    s_certificate (rig.config.nodes, "other.cert", &node, false);
    s_begin (&rig);
    zsock_t *client = s_knock (&rig, &node);
    cr_assert_not (s_hears (&rig, &node, 200));
    zsock_destroy (&client);
    s_end (&rig);
}

Test (security, folders_hold_public_certificates)
{
    rig_t rig;
    pair_t pairs[] = {s_pair (), s_pair (), s_pair ()};
    s_prepare (&rig);
    s_certificate (rig.config.clients, "b", &pairs[0], false);
    s_certificate (rig.config.clients, "a", &pairs[1], true); /* its secret key is ignored */
    s_certificate (rig.config.clients, "a_secret", &pairs[2], true);
    s_certificate (rig.config.clients, ".hidden", &pairs[2], false);
    message_t *allowed_keys = certificate_files_allowed_keys (&rig.config, NULL, rig.why);
    cr_assert_not_null (allowed_keys);
    cr_assert_eq (allowed_keys->allowed_keys.clients.count, 2);
    cr_assert_lt (bytes_compare (allowed_keys->allowed_keys.clients.items[0].key,
                                 allowed_keys->allowed_keys.clients.items[1].key),
                  0);
    cr_assert_not_null (strstr (rig.why, "security/operators"), "%s", rig.why);
    message_destroy (&allowed_keys);
    folder_write (rig.config.nodes, "README", "what is this\n", 13);
    allowed_keys = certificate_files_allowed_keys (&rig.config, NULL, rig.why);
    cr_assert_not_null (allowed_keys);
    cr_assert_not_null (strstr (rig.why, "README"), "%s", rig.why);
    /* A missing folder revokes no certificate. A folder that never existed changes nothing. */
    char moved[LIMIT_PATH_BYTES + 1];
    s_path (&rig, moved, "moved");
    cr_assert_eq (rename (rig.config.clients, moved), 0);
    cr_assert_null (certificate_files_allowed_keys (&rig.config, allowed_keys, rig.why));
    cr_assert_not_null (strstr (rig.why, "security/clients"), "%s", rig.why);
    cr_assert_eq (rename (moved, rig.config.clients), 0);
    message_destroy (&allowed_keys);
    folder_write (rig.folder, "operators", "", 0); /* which is no folder */
    cr_assert_null (certificate_files_allowed_keys (&rig.config, NULL, rig.why));
    folder_remove (rig.folder);
}

/*  The node does not start, for this reason. */
static void s_refuse (rig_t *rig, const char *word)
{
    certificate_t own;
    cr_expect_neq (certificate_files_own (&rig->config, &own, rig->why), 0, "%s", word);
    cr_expect_not_null (strstr (rig->why, word), "%s: %s", word, rig->why);
}

Test (security, a_secret_key_is_its_owners_alone)
{
    rig_t rig;
    certificate_t own;
    s_prepare (&rig);
    cr_assert_eq (certificate_files_own (&rig.config, &own, rig.why), 0, "%s", rig.why);
    char secret[LIMIT_PATH_BYTES + 1];
    s_path (&rig, secret, "node.cert_secret");
    chmod (secret, 0640);
    s_refuse (&rig, "chmod 600");
    remove (secret);
    s_refuse (&rig, "keygen");
    s_certificate (rig.folder, "node.cert", &rig.own, false);
    s_refuse (&rig, "has no secret key");
    folder_write (rig.folder, "node.cert", "nothing", 7);
    s_refuse (&rig, "not a certificate");
    folder_remove (rig.folder);
}
