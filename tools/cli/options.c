/*  options.c - see options.h. */
#include "options.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "actors/runtime/config/config_table.h"
#include "client/cluster.h"
#include "client/routing/directory.h"
#include "client/node_list.h"
#include "command.h"
#include "local_secret.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/secret_text.h"
#include "tools/common/print.h"

const option_t options_common[] = {
    {"--node", "ENDPOINT",
     .help = "node to connect to, as HOST[:PORT]; repeat it to name nodes to fall back on "
             "(default: $CARTWHEEL_NODE, "
             "the nodes in ~/.config/cartwheel/cluster or /etc/cartwheel/cluster, or " OPTIONS_NODE
             ")"},
    {"--timeout", "MS", "time limit for each request", "3000", .min = 1, .max = 3600000},
    {"--r", "N", "replicas that must answer a read (default: the setting cluster/r)", .min = 1,
     .max = 7},
    {"--w", "N", "replicas that must store a write (default: the setting cluster/w)", .min = 1,
     .max = 7},
    {"--strict",
     .help = "count only a key's owners toward --r and --w, not nodes that stand in for them"},
    {"--quorum", "WHERE", "regions in which --r and --w must be met: local or each",
     .default_value = "local"},
    {"--certificate", "FILE", .help = "your certificate, for nodes with security/curve = yes"},
    {"--server-key", "FILE", .help = "public certificate of each --node, in the same order"},
    {"--json", .help = "print the result as JSON"},
    {"--help", .help = "show this help"},
    {"--version", .help = "show the version"},
    {0},
};

/*  The row that a word such as `--name` or `--name=value` refers to, or NULL. */
static const option_t *s_row (const option_t *rows, const char *word)
{
    size_t size = strcspn (word, "=");
    for (; rows && rows->name; rows++)
        if (strlen (rows->name) == size && !memcmp (rows->name, word, size))
            return rows;
    return NULL;
}

/*  The same among the common options and those of the command, which may be NULL. */
static const option_t *s_find (const command_t *command, const char *word)
{
    const option_t *own = command ? s_row (command->options, word) : NULL;
    return own ? own : s_row (options_common, word);
}

/*  The index of the first word that is no option of the command, and no value of one. */
static int s_skip_options (const command_t *command, int count, char *const words[])
{
    int i = 0;
    for (const option_t *row; i < count && (row = s_find (command, words[i]));)
        i += row->value && !strchr (words[i], '=') ? 2 : 1;
    return i + (i < count && !strcmp (words[i], "--"));
}

/*  Only a command knows which of its options have values, so each is tried. If two fit, the later
 *  word is the command: `--csv export bench` runs bench. */
const command_t *options_find_command (int count, char *const words[])
{
    const command_t *found = NULL, *command;
    int last = -1;
    for (size_t i = 0; (command = command_at (i)); i++) {
        int at = s_skip_options (command, count, words);
        if (at < count && at > last && command_find (words[at]) == command) {
            found = command;
            last = at;
        }
    }
    return found;
}

static int s_check_value (const option_t *option, const char *value)
{
    char *end = NULL;
    long long number = strtoll (value, &end, 10);
    if (option->max && (!*value || *end || number < option->min || number > option->max))
        command_say ("%s must be a whole number from %u to %u, not \"%s\"", option->name,
                     option->min, option->max, value);
    else if (option->non_empty && !*value)
        command_say ("%s must not be empty", option->name);
    else
        return 0;
    return -1;
}

/*  Returns how far a typed name is from an option's, both without dashes, or SIZE_MAX. A beginning
 *  of the name counts as a slip. */
static size_t s_slips (const char *typed, const char *name)
{
    size_t slips = config_table_slip (typed, name), size = strlen (typed);
    return slips > 1 && size > 2 && !strncmp (typed, name, size) ? 1 : slips;
}

/*  Returns the option of the command that a mistyped word is closest to, or NULL. */
static const option_t *s_guess (const command_t *command, const char *word)
{
    const option_t *const tables[] = {command ? command->options : NULL, options_common};
    const option_t *meant = NULL;
    size_t min = SIZE_MAX;
    char *typed = memory_text (word + 2, strcspn (word + 2, "="));
    for (size_t i = 0; i < sizeof tables / sizeof (option_t *); i++)
        for (const option_t *row = tables[i]; row && row->name; row++) {
            size_t slips = s_slips (typed, row->name + 2);
            meant = slips < min ? row : meant;
            min = MIN_OF (slips, min);
        }
    free (typed);
    return meant;
}

static void s_refuse_unknown (const command_t *command, int count, char *const words[],
                              const char *word)
{
    /* A mistyped option before the command hides it from options_find_command. */
    for (int i = 0; !command && i < count; i++)
        command = command_find (words[i]);
    const option_t *meant = s_guess (command, word);
    int size = (int) strcspn (word, "=");
    if (meant)
        command_say ("unknown option %.*s; did you mean %s? If it is a key or a value, put `--` "
                     "before it",
                     size, word, meant->name);
    else
        command_say ("unknown option %.*s; see `cartwheel --help`. If it is a key or a value, put "
                     "`--` before it",
                     size, word);
}

/*  Parses the option at words[*index], and moves *index to its last word. It may be an option of
 *  another command; s_check_owner refuses that when the command is known. */
static int s_take_option (options_t *self, int count, char *const words[], int *index)
{
    const char *word = words[*index], *equals = strchr (word, '=');
    const option_t *option = s_find (self->command, word);
    for (size_t i = 0; !option && command_at (i); i++)
        option = s_find (command_at (i), word);
    const char *value = equals ? equals + 1 : NULL;
    if (option && option->value && !value && *index + 1 < count)
        value = words[++*index];
    if (!option)
        s_refuse_unknown (self->command, count, words, word);
    else if (!option->value != !value)
        command_say ("%s %s", option->name, value ? "takes no value" : "requires a value");
    else {
        self->given[self->given_count++] = (option_given_t){option, value};
        return value ? s_check_value (option, value) : 0;
    }
    return -1;
}

static int s_check_owner (const command_t *command, const option_t *option)
{
    const char *name = option->name;
    if (!command || s_find (command, name) == option)
        return 0;
    if (s_find (command, name)) { /* `--csv bench`: parsed as the flag of export */
        command_say ("%s requires a value", name);
        return -1;
    }
    char owners[LIMIT_SENTENCE_BYTES] = "";
    for (size_t i = 0, size = 0; command_at (i); i++, size = strlen (owners))
        if (s_find (command_at (i), name))
            snprintf (owners + size, sizeof owners - size, "%s%s", size ? ", " : "",
                      command_at (i)->name);
    const option_t *meant = s_guess (command, name);
    char guess[LIMIT_SENTENCE_BYTES] = "";
    if (meant)
        snprintf (guess, sizeof guess, ". Did you mean %s?", meant->name);
    command_say ("%s has no option %s; it belongs to the command%s %s%s", command->name, name,
                 strchr (owners, ',') ? "s" : "", owners, guess);
    return -1;
}

/*  Refuses a second value for the i-th option, if only one can be used. */
static int s_check_once (const options_t *self, size_t i)
{
    const option_given_t *given = &self->given[i];
    for (size_t k = 0; given->option->once && k < i; k++) {
        if (self->given[k].option != given->option)
            continue;
        assert (self->given[k].value && given->value);
        if (strcmp (self->given[k].value, given->value)) {
            command_say ("%s can be given only once", given->option->name);
            return -1;
        }
    }
    return 0;
}

/*  The option that a word with a wrong dash may stand for: -field, -f, or a pasted long dash. */
static const option_t *s_meant (const option_t *rows, const char *word)
{
    static const char *const dashes[] = {"-", "\u2013", "\u2014"};
    for (; rows->name; rows++)
        for (size_t i = 0; i < sizeof dashes / sizeof *dashes; i++) {
            if (strncmp (word, dashes[i], strlen (dashes[i])) != 0)
                continue;
            const char *name = word + strlen (dashes[i]);
            size_t size = strcspn (name, "=");
            if (size > 0 && !strncmp (name, rows->name + 2, size))
                return rows;
        }
    return NULL;
}

/*  Refuses `delete cart -field milk`, which would delete three keys. `count` arguments stand before
 *  any `--`. */
static int s_check_dashes (const options_t *self, size_t count)
{
    for (size_t i = 0; self->command == &command_delete && self->count > 1 && i < count; i++) {
        const char *word = self->arguments[i];
        const option_t *option = s_meant (self->command->options, word);
        option = option ? option : s_meant (options_common, word);
        if (option) {
            command_say ("unknown option %s; did you mean %s? If it is a key, put `--` before it",
                         word, option->name);
            return -1;
        }
    }
    return 0;
}

int options_parse (options_t *self, int count, char *const words[])
{
    *self = (options_t){.command = options_find_command (count, words),
                        .arguments = memory_new ((size_t) count + 1, sizeof *self->arguments),
                        .given = memory_new ((size_t) count + 1, sizeof *self->given)};
    bool ended = false;
    size_t unescaped = 0;
    for (int i = 0; i < count; i++) {
        if (!ended && !strcmp (words[i], "--"))
            ended = true;
        else if (!ended && !strncmp (words[i], "--", 2)) {
            if (s_take_option (self, count, words, &i))
                return -1;
        } else if (!self->word)
            self->word = words[i];
        else
            self->arguments[self->count++] = words[i];
        unescaped = ended ? unescaped : self->count;
    }
    self->command = self->word ? command_find (self->word) : NULL;
    for (size_t i = 0; i < self->given_count; i++)
        if (s_check_owner (self->command, self->given[i].option) || s_check_once (self, i))
            return -1;
    return s_check_dashes (self, unescaped);
}

size_t options_given (const options_t *self, const char *name)
{
    const option_t *option = s_find (self->command, name);
    assert (option);
    size_t count = 0;
    for (size_t i = 0; i < self->given_count; i++)
        count += self->given[i].option == option;
    return count;
}

const char *options_nth (const options_t *self, const char *name, size_t i)
{
    const option_t *option = s_find (self->command, name);
    assert (option);
    for (size_t at = 0; at < self->given_count; at++)
        if (self->given[at].option == option && i-- == 0)
            return self->given[at].value;
    return NULL;
}

const char *options_text (const options_t *self, const char *name)
{
    size_t count = options_given (self, name);
    return count ? options_nth (self, name, count - 1)
                 : s_find (self->command, name)->default_value;
}

unsigned options_number (const options_t *self, const char *name)
{
    const char *text = options_text (self, name);
    return text ? (unsigned) strtoul (text, NULL, 10) : 0;
}

/* ---- the common options ---- */

static void s_add_node (options_t *self, const char *node)
{
    const char *before = self->endpoints ? self->endpoints : "";
    char *endpoints = print_format ("%s%s%s", before, *before ? " " : "", node);
    free (self->endpoints);
    self->endpoints = node_list_complete (endpoints);
    free (endpoints);
}

/*  Reads a certificate of the command line. */
static int s_read (cw_certificate_t *certificate, const char *file, bool own)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (cw_read_certificate (certificate, file, own, why, sizeof why) == 0)
        return 0;
    command_say ("%s", why);
    return -1;
}

/*  Whether --certificate and --server-key fit each other and the nodes. */
static int s_check_curve (const options_t *self)
{
    size_t nodes = 0;
    for (const char *text = self->endpoints; *text;) {
        text += strspn (text, " ");
        nodes += *text != 0;
        text += strcspn (text, " ");
    }
    if (self->certificate ? self->server_keys_count == nodes : !self->server_keys_count)
        return 0;
    command_say (self->certificate
                     ? "--certificate requires one --server-key for each --node, in the same order"
                     : "--server-key requires --certificate");
    return -1;
}

/*  Gives the cluster the keys of a token or secret. The environment has priority over the cluster
 *  file, and the cluster file over the secret file of a local node. */
static int s_apply_token (options_t *self, cw_cluster_t *cluster, credentials_t *token)
{
    secrets_t secrets = {.current.kind = SECRET_NONE};
    const char *given = getenv ("CARTWHEEL_TOKEN");
    uint16_t spare = local_secret_spare ();
    if (spare == 0)
        return -1;
    if (!(given && *given) &&
        local_secret_find (&secrets, !cluster->own && !token->own.has_secret_key) != 0)
        return -1;
    if (secrets.current.kind != SECRET_NONE)
        credentials_of_secrets (&secrets, token);
    self->spare = secrets.former.kind != SECRET_NONE ? spare : token->spare;
    token->spare = 0;
    self->one_key = token->own.has_secret_key;
    self->has_token = self->one_key && secrets.current.kind == SECRET_NONE;
    if (token->own.has_secret_key)
        cluster_secure (cluster, token);
    return 0;
}

static int s_find_cluster (options_t *self)
{
    cw_cluster_t cluster;
    char why[LIMIT_SENTENCE_BYTES];
    credentials_t token;
    int found = cluster_find (&cluster, self->endpoints, &token, why, sizeof why);
    if (*why)
        command_say ("%s%s", found == 0 ? "warning: " : "", why);
    if (found != 0)
        return -1;
    if (secret_text_is_in (bytes_text (cluster.endpoints))) {
        command_say ("a node's address is needed, such as " OPTIONS_NODE "; " SECRET_TEXT_ADVICE);
        cw_cluster_clear (&cluster);
        return -1;
    }
    /* `secret new >FILE` must not read a secret, because the shell has just emptied that file. */
    bool makes =
        self->command == &command_secret && self->count > 0 && !strcmp (self->arguments[0], "new");
    if (!self->certificate && !makes && s_apply_token (self, &cluster, &token) != 0) {
        cw_cluster_clear (&cluster);
        return -1;
    }
    free (self->endpoints);
    self->endpoints = cluster.endpoints;
    cluster.endpoints = NULL;
    if (!self->certificate && !self->server_keys) {
        self->certificate = cluster.own;
        self->server_keys = cluster.nodes;
        self->server_keys_count = cluster.nodes_count;
        cluster = (cw_cluster_t){0};
    }
    cw_cluster_clear (&cluster);
    return s_check_curve (self);
}

int options_parse_quorum (const char *word, cw_quorum_t *quorum)
{
    *quorum = strcmp (word, "each") ? CW_QUORUM_LOCAL : CW_QUORUM_EACH;
    return *quorum == CW_QUORUM_EACH || !strcmp (word, "local") ? 0 : -1;
}

/*  `export` is a service only with --follow. */
static bool s_is_service (const options_t *self)
{
    return s_find (self->command, "--state") &&
           (!s_find (self->command, "--follow") || options_given (self, "--follow"));
}

static void s_warn (void *argument, const char *sentence)
{
    (void) argument;
    command_say ("warning: %s", sentence);
}

int options_resolve (options_t *self)
{
    if (options_parse_quorum (options_text (self, "--quorum"), &self->quorum)) {
        command_say ("--quorum must be local or each");
        return -1;
    }
    self->timeout_ms = (int) options_number (self, "--timeout");
    self->r = options_number (self, "--r");
    self->w = options_number (self, "--w");
    self->strict = options_given (self, "--strict");
    self->json = options_given (self, "--json");
    bool gateway = s_find (self->command, "--no-discovery");
    self->no_discovery = gateway && options_given (self, "--no-discovery");
    if (s_is_service (self)) {
        self->directory = directory_new ();
        directory_set_log (self->directory, s_warn);
    }
    const char *value;
    for (size_t i = 0; (value = options_nth (self, "--node", i)); i++)
        s_add_node (self, value);
    if ((value = options_text (self, "--certificate"))) {
        self->certificate = memory_new (1, sizeof *self->certificate);
        if (s_read (self->certificate, value, true))
            return -1;
    }
    for (size_t i = 0; (value = options_nth (self, "--server-key", i)); i++) {
        self->server_keys = memory_grow (self->server_keys, i, sizeof *self->server_keys);
        if (s_read (&self->server_keys[self->server_keys_count++], value, false))
            return -1;
    }
    return self->command->local ? 0 : s_find_cluster (self);
}

bool options_discovers (const options_t *self)
{
    const char *discovery = getenv ("CARTWHEEL_DISCOVERY");
    return !self->no_discovery && !(discovery && strcmp (discovery, "off") == 0);
}

void options_clear (options_t *self)
{
    free (self->arguments);
    directory_destroy (&self->directory);
    free (self->given);
    free (self->endpoints);
    free (self->certificate);
    free (self->server_keys);
    *self = (options_t){0};
}
