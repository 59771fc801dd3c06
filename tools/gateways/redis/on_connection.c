/*  on_connection.c - the commands that concern no key. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>

#include "tools/gateways/redis/jobs/key_patterns.h"
#include "tools/common/redis_layout.h"
#include "messages/memory.h"
#include "tools/gateways/redis/commands/pattern.h"
#include "redis_report.h"
#include "tools/gateways/redis/sentinel/sentinel.h"

#define CONFIG_PATTERNS_COUNT 256u /* for CONFIG GET; more than Redis has settings */

static bool s_ok (job_t *self)
{
    resp_status (&self->action.reply, "OK");
    return true;
}

static bool s_fail (job_t *self, const char *error)
{
    resp_error (&self->action.reply, "%s", error);
    return true;
}

static bool s_echo (job_t *self)
{
    action_t *action = &self->action;
    if (action->count > 2)
        resp_error (&action->reply, RESP_ARITY, action->verb->name);
    else if (action->count == 2)
        resp_bulk (&action->reply, action->words[1]);
    else
        resp_status (&action->reply, "PONG");
    return true;
}

/*  Health checks send PING, so it fails while no node answers. With --sentinel it fails while the
 *  gateway is not ready. */
static bool s_ping (job_t *self)
{
    service_t *service = self->caller->service;
    readiness_state_t readiness = service->sentinel ? service_readiness (service) : READINESS_READY;
    if (service->cluster.reach == REACH_UNKNOWN || readiness == READINESS_UNKNOWN) {
        job_suspend (self, &service->pings);
        return false;
    }
    if (readiness == READINESS_UNREADY)
        return !resp_error (&self->action.reply, "TRYAGAIN %s", service_explain (service));
    if (service_has_node (service, self->caller->login != NULL))
        return s_echo (self);
    return !resp_error (&self->action.reply, "TRYAGAIN %s",
                        cluster_facts_explain (&service->cluster));
}

static bool s_quit (job_t *self)
{
    caller_close_after_reply (self->caller);
    return s_ok (self);
}

static bool s_time (job_t *self)
{
    resp_time (&self->action.reply);
    return true;
}

/*  Clients check that a replica which a Sentinel has listed calls itself so. */
static bool s_role (job_t *self)
{
    resp_t *reply = &self->action.reply;
    service_t *service = self->caller->service;
    if (sentinel_is_starting (service)) {
        job_suspend (self, &service->pings);
        return false;
    }
    endpoint_t master;
    sentinel_role_t role = sentinel_role (service, &master);
    if (role != SENTINEL_MASTER) {
        resp_array (reply, 5);
        resp_texts (reply, (const char *[]){"slave", master.host, NULL});
        resp_integer (reply, master.port);
        resp_text (reply, role == SENTINEL_REPLICA ? "connected" : "connect");
        resp_integer (reply, role == SENTINEL_REPLICA ? 0 : -1);
        return true;
    }
    resp_array (reply, 3);
    resp_text (reply, "master");
    resp_integer (reply, 0);
    resp_array (reply, 0);
    return true;
}

static bool s_select (job_t *self)
{
    return !action_read_database (&self->action, 1, &self->caller->database) || s_ok (self);
}

/* ---- AUTH and HELLO ---- */

static void s_checked (void *argument)
{
    job_resume (argument);
}

/*  Returns true while the job's token is being checked. The job runs again after the check. */
static bool s_waits (const job_t *self)
{
    return self->verb_state && ((const login_attempt_t *) self->verb_state)->verdict == LOGIN_WAITS;
}

static const login_attempt_t *s_try_token (job_t *self, bytes_t token)
{
    if (self->verb_state)
        return self->verb_state;
    login_attempt_t *attempt = self->verb_state = memory_new (1, sizeof *attempt);
    *attempt = (login_attempt_t){.done = s_checked, .argument = self};
    login_table_try (self->caller->service->logins, token, true, attempt);
    if (s_waits (self))
        job_await (self);
    return attempt;
}

static bool s_admit (caller_t *caller, login_t *login)
{
    login_hold (&caller->login, login);
    caller->before_auth = false;
    return true;
}

static bool s_shares_password (const options_t *options, bytes_t user)
{
    for (size_t i = 0; i < options_given (options, "--user"); i++)
        if (bytes_equal (user, bytes_text (options_nth (options, "--user", i))))
            return true;
    return bytes_equal (user, bytes_text ("default"));
}

/*  A token identifies its user, so the name in `user` matters only with the password. */
static bool s_log_in (job_t *self, bytes_t user, bytes_t given)
{
    service_t *service = self->caller->service;
    const char *password = service->password;
    if (service->logins && self->parent)
        return resp_error (&self->action.reply, "ERR with --users, log in before MULTI");
    if (s_shares_password (service->options, user) &&
        (password
             ? given.size == strlen (password) && !sodium_memcmp (given.data, password, given.size)
             : !service->requires_auth))
        return s_admit (self->caller, NULL);
    const login_attempt_t *attempt = service->logins ? s_try_token (self, given) : NULL;
    if (attempt && attempt->verdict == LOGIN_LATER)
        return resp_error (&self->action.reply, "TRYAGAIN " LOGIN_TABLE_LATER);
    if (attempt && attempt->verdict != LOGIN_WRONG)
        return attempt->verdict == LOGIN_GOOD && s_admit (self->caller, attempt->login);
    service->figures.wrong_passwords++;
    return resp_error (&self->action.reply,
                       "WRONGPASS invalid username-password pair or user is disabled.");
}

static bool s_auth (job_t *self)
{
    const action_t *action = &self->action;
    if (action->count > 3)
        return s_fail (self, RESP_SYNTAX);
    if (action->count == 2 && !self->caller->service->requires_auth) /* clients know these words */
        return s_fail (self, "ERR AUTH <password> called without any password configured for the "
                             "default user. Are you sure your configuration is correct?");
    bytes_t user = action->count == 3 ? action->words[1] : bytes_text ("default");
    return s_log_in (self, user, action->words[action->count - 1]) ? s_ok (self) : !s_waits (self);
}

static bool s_take_name (job_t *self, bytes_t name)
{
    if (name.size > LIMIT_KEY_BYTES)
        return resp_error (&self->action.reply,
                           RESP_REFUSED "a client's name has at most %" PRIu64 " bytes",
                           LIMIT_KEY_BYTES);
    for (size_t i = 0; i < name.size; i++)
        if (name.data[i] <= ' ' || name.data[i] > '~')
            return resp_error (
                &self->action.reply,
                "ERR Client names cannot contain spaces, newlines or special characters.");
    bytes_clear (&self->caller->name);
    self->caller->name = bytes_copy (name.data, name.size);
    return true;
}

static bool s_take_hello_options (job_t *self)
{
    const bytes_t *end = self->action.words + self->action.count;
    bool good = true;
    for (const bytes_t *word = self->action.words + 2; good && word < end; word += 2)
        if (resp_is (*word, "auth") && end - word > 2) {
            good = s_log_in (self, word[1], word[2]);
            word++;
        } else if (resp_is (*word, "setname") && end - word > 1)
            good = s_take_name (self, word[1]);
        else
            good = resp_error (&self->action.reply, "ERR Syntax error in HELLO option '%.*s'",
                               RESP_QUOTE (*word));
    return good;
}

static bool s_hello (job_t *self)
{
    resp_t *reply = &self->action.reply;
    int64_t version = self->caller->resp3 ? 3 : 2;
    if (self->action.count > 1 && !resp_read_integer (self->action.words[1], &version))
        return s_fail (self, "ERR Protocol version is not an integer or out of range");
    if (version != 2 && version != 3)
        return s_fail (self, "NOPROTO unsupported protocol version");
    if (self->action.count > 2 && !s_take_hello_options (self))
        return !s_waits (self);
    if (self->caller->before_auth && !self->caller->on_sentinel_port)
        return s_fail (self, "NOAUTH send AUTH first, or HELLO 3 AUTH default PASSWORD");
    reply->resp3 = self->caller->resp3 = version == 3;
    resp_map (reply, 7);
    resp_texts (reply,
                (const char *[]){"server", "redis", "version", REDIS_VERSION, "proto", NULL});
    resp_integer (reply, version);
    resp_text (reply, "id");
    resp_integer (reply, (int64_t) self->caller->id);
    const char *mode = self->caller->on_sentinel_port ? "sentinel" : "standalone";
    endpoint_t master;
    bool follows = !self->caller->on_sentinel_port &&
                   sentinel_role (self->caller->service, &master) != SENTINEL_MASTER;
    resp_texts (reply, (const char *[]){"mode", mode, "role", follows ? "replica" : "master",
                                        "modules", NULL});
    resp_array (reply, 0);
    return true;
}

/* ---- subcommands ---- */

static bool s_client_id (job_t *self)
{
    resp_integer (&self->action.reply, (int64_t) self->caller->id);
    return true;
}

static bool s_set_name (job_t *self)
{
    return !s_take_name (self, self->action.words[2]) || s_ok (self);
}

static bool s_get_name (job_t *self)
{
    if (self->caller->name.size > 0)
        resp_bulk (&self->action.reply, self->caller->name);
    else
        resp_null (&self->action.reply);
    return true;
}

static bool s_no_commands (job_t *self)
{
    action_t *action = &self->action;
    if (action->count > 1 && resp_is (action->words[1], "count"))
        resp_integer (&action->reply, 0);
    else if (action->count > 1 && resp_is (action->words[1], "docs"))
        resp_map (&action->reply, 0);
    else
        resp_array (&action->reply, 0);
    return true;
}

/*  Writes the patterns of an option, with blanks between them. */
static void s_write_patterns (resp_t *reply, const key_patterns_t *patterns, patterns_kind_t kind)
{
    buffer_t text = {.maximum = LIMIT_REDIS_REPLY_BYTES};
    for (size_t i = 0; i < patterns->counts[kind]; i++)
        buffer_print (&text, "%s%s", i > 0 ? " " : "", patterns->globs[kind][i]);
    resp_bulk (reply, buffer_view (&text));
    buffer_clear (&text);
}

static bool s_config_get (job_t *self)
{
    const service_t *service = self->caller->service;
    char slow_us[RESP_DIGITS_BYTES], slow_count[RESP_DIGITS_BYTES];
    snprintf (slow_us, sizeof slow_us, "%" PRIu64, service->slow_log.min_us);
    snprintf (slow_count, sizeof slow_count, "%u", SLOW_LOG_COUNT);
    const struct {
        const char *name, *value;
        patterns_kind_t kind; /* if `value` is NULL */
    } settings[] = {{"databases", .value = "16"},
                    {"save", .value = ""},
                    {"appendonly", .value = "no"},
                    {"slowlog-log-slower-than", .value = slow_us},
                    {"slowlog-max-len", .value = slow_count},
                    {"relaxed", .kind = PATTERNS_RELAXED},
                    {"exact", .kind = PATTERNS_EXACT},
                    {"lazy-renewal", .kind = PATTERNS_LAZY},
                    {"sessions", .kind = PATTERNS_SESSIONS}};
    enum { COUNT = sizeof settings / sizeof *settings };
    unsigned wanted = 0;
    bytes_t pattern;
    if (self->action.count > 2 + CONFIG_PATTERNS_COUNT)
        return s_fail (self, RESP_REFUSED "CONFIG GET takes at most 256 patterns");
    for (size_t word = 2; word < self->action.count; word++) {
        if (!action_read_pattern (&self->action, word, &pattern))
            return true;
        self->caller->counts_keys |= resp_is (pattern, "databases");
        for (unsigned i = 0; i < COUNT; i++)
            if (resp_is (pattern, settings[i].name) ||
                pattern_matches (pattern, bytes_text (settings[i].name)))
                wanted |= 1u << i;
    }
    resp_map (&self->action.reply, (size_t) __builtin_popcount (wanted));
    for (unsigned i = 0; i < COUNT; i++) {
        if (!(wanted >> i & 1))
            continue;
        resp_texts (&self->action.reply,
                    (const char *[]){settings[i].name, settings[i].value, NULL});
        if (!settings[i].value)
            s_write_patterns (&self->action.reply, &service->patterns, settings[i].kind);
    }
    return true;
}

/*  From 7.2 on, `redis-cli --memkeys` sends READONLY, and ends after any other error. */
static bool s_no_cluster (job_t *self)
{
    return s_fail (self, "ERR This instance has cluster support disabled");
}

#define KEYLESS(function) .advance = function, .keys = KEYS_NONE

static const verb_t s_client[] = {
    {"id", 2, KEYLESS (s_client_id)},
    {"setname", 3, KEYLESS (s_set_name)},
    {"getname", 2, KEYLESS (s_get_name)},
    {"setinfo", 4, KEYLESS (s_ok)},
    {0},
};
static const verb_t s_command[] = {
    {"count", 2, KEYLESS (s_no_commands)},
    {"docs", -2, KEYLESS (s_no_commands)},
    {"info", -2, KEYLESS (s_no_commands)},
    {"list", -2, KEYLESS (s_no_commands)},
    {0},
};
static const verb_t s_config[] = {{"get", -3, KEYLESS (s_config_get)}, {0}};
static const verb_t s_function[] = {{"flush", -2, KEYLESS (s_ok)}, {0}};

const verb_t on_connection[] = {
    {"ping", -1, KEYLESS (s_ping)},
    {"echo", 2, KEYLESS (s_echo)},
    {"quit", -1, KEYLESS (s_quit), .open = true},
    {"auth", -2, KEYLESS (s_auth), .open = true},
    {"hello", -1, KEYLESS (s_hello), .open = true},
    {"time", 1, KEYLESS (s_time)},
    {"role", 1, KEYLESS (s_role)},
    {"select", 2, KEYLESS (s_select)},
    {"info", -1, KEYLESS (redis_report_info)},
    {"command", -1, KEYLESS (s_no_commands), .subcommands = s_command},
    {"client", -2, .subcommands = s_client},
    {"config", -2, .subcommands = s_config},
    {"slowlog", -2, .subcommands = slow_log_verbs},
    {"readonly", 1, KEYLESS (s_no_cluster)},
    {"function", -2, .subcommands = s_function},
    {0},
};
