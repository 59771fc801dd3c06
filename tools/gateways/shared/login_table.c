/*  login_table.c - see login_table.h. */
#include "login_table.h"

#include <poll.h>
#include <sodium.h>
#include <stdlib.h>

#include "client/answer.h"
#include "client/call.h"
#include "client/clock.h"
#include "core/hash.h"
#include "messages/memory.h"
#include "tools/cli/command.h"
#include "tools/cli/local_secret.h"

#define UNPROVEN_COUNT 16u
constexpr uint64_t WARNING_MS = 60'000; /* between two warnings about refused logins */
/* The pause after a wrong token, as each check costs the nodes a handshake. */
constexpr uint64_t PENALTY_MS = 50;

typedef struct entry {
    task_t task; /* the check; it must be the first member */
    login_table_t *all;
    login_t login;
    uint8_t digest[crypto_generichash_BYTES]; /* of the token's text */
    uint64_t tried;                           /* the number of its last attempt */
    login_verdict_t verdict;                  /* of the check */
    answer_t answer;                          /* of the check */
    SLIST_HEAD (, login_attempt) attempts;    /* attempts that wait for the check */
    STAILQ_ENTRY (entry) queued;
} entry_t;

struct logins {
    options_t options; /* This shallow copy of the gateway's options owns only `endpoints`. */
    workers_t *workers;
    uint64_t attempts;
    STAILQ_HEAD (, entry) unproven; /* the first one is being checked */
    size_t unproven_count;
    uint64_t next_warning_ms;
    entry_t entries[LOGINS_COUNT];
};

login_table_t *login_table_new (const options_t *options, workers_t *workers)
{
    if (!options_given (options, "--users") || sodium_init () < 0)
        return NULL;
    login_table_t *self = memory_new (1, sizeof *self);
    const char *end = options->endpoints;
    for (size_t i = 0; i < LOGIN_NODES_COUNT && *end; i++)
        end += 1 + strcspn (end + 1, " ");
    self->options = *options;
    self->options.endpoints = memory_text (options->endpoints, (size_t) (end - options->endpoints));
    self->workers = workers;
    STAILQ_INIT (&self->unproven);
    return self;
}

static void s_clear (entry_t *entry)
{
    while (entry->login.idle_count > 0)
        cw_destroy (&entry->login.idle[--entry->login.idle_count]);
    codec_clear (&ping_reply_schema, &entry->login.pong);
    answer_clear (&entry->answer);
    sodium_memzero (entry, sizeof *entry);
}

void login_table_destroy (login_table_t **self_p)
{
    login_table_t *self = *self_p;
    if (!self)
        return;
    for (size_t i = 0; i < LOGINS_COUNT; i++)
        s_clear (&self->entries[i]);
    free (self->options.endpoints);
    free (self);
    *self_p = NULL;
}

/*  Logs that a login is refused for lack of a slot, or else of a place among the unproven. */
static void s_warn_of_refusal (login_table_t *self, bool lacks_slot)
{
    uint64_t now_ms = clock_now_ms ();
    if (now_ms < self->next_warning_ms)
        return;
    self->next_warning_ms = now_ms + WARNING_MS;
    if (lacks_slot)
        command_say ("warning: a login is refused, because the gateway has reached its limit of %u "
                     "tokens in use; let clients share tokens, or start more gateways",
                     LOGINS_COUNT);
    else
        command_say ("warning: a login is refused, because the gateway has reached its limit of %u "
                     "new tokens that wait for their check; if this goes on, check that the nodes "
                     "answer, and look for a client that sends wrong tokens",
                     UNPROVEN_COUNT);
}

/* ---- checks ---- */

/*  Runs in a worker thread. A node closes the connection if the token is another cluster's. */
static void s_check (task_t *task, cw_client_t *client)
{
    cw_status_t status = answer_ask (&((entry_t *) task)->answer, client, "ping", NULL);
    bool wrong = status == CW_FORBIDDEN;
    for (size_t i = 0; status == CW_NO_NODE && i < call_count_links (client); i++)
        wrong |= call_meets_other_key (client, i);
    ((entry_t *) task)->verdict = wrong                                        ? LOGIN_WRONG
                                  : status == CW_OK || status == CW_OVERLOADED ? LOGIN_GOOD
                                                                               : LOGIN_LATER;
    if (wrong)
        poll (NULL, 0, PENALTY_MS);
}

static void s_checked (task_t *task)
{
    entry_t *entry = (entry_t *) task;
    login_table_t *self = entry->all;
    login_attempt_t *attempt = SLIST_FIRST (&entry->attempts);
    if (entry == STAILQ_FIRST (&self->unproven)) {
        STAILQ_REMOVE_HEAD (&self->unproven, queued);
        if (--self->unproven_count > 0)
            workers_submit (self->workers, &STAILQ_FIRST (&self->unproven)->task);
    }
    if (entry->verdict != LOGIN_LATER)
        entry->login.proven = entry->verdict == LOGIN_GOOD;
    if (entry->answer.ping.user.size > 0)
        entry->login.user = hash_bytes (entry->answer.ping.user);
    if (entry->answer.ping.prefixes.count > 0 && entry->login.pong.prefixes.count == 0)
        codec_copy (&ping_reply_schema, &entry->answer.ping, &entry->login.pong);
    answer_clear (&entry->answer);
    login_verdict_t verdict = entry->login.proven ? LOGIN_GOOD : entry->verdict;
    SLIST_INIT (&entry->attempts);
    for (login_attempt_t *next; attempt; attempt = next) {
        next = SLIST_NEXT (attempt, next);
        attempt->verdict = verdict;
        attempt->done (attempt->argument);
    }
}

/*  Starts or queues the check of a token. Returns false if too many unproven tokens wait. */
static bool s_begin_check (login_table_t *self, entry_t *entry)
{
    if (!entry->login.proven) {
        if (self->unproven_count == UNPROVEN_COUNT) {
            s_warn_of_refusal (self, false);
            return false;
        }
        STAILQ_INSERT_TAIL (&self->unproven, entry, queued);
        if (self->unproven_count++ > 0)
            return true;
    }
    workers_submit (self->workers, &entry->task);
    return true;
}

/* ---- slots ---- */

/*  The entry with the lowest rank is replaced first. */
static uint64_t s_rank (const entry_t *entry)
{
    return entry->login.proven ? entry->tried : 0;
}

/*  Finds or creates the token's entry. On failure, returns NULL with the reason in `verdict`. */
static entry_t *s_find (login_table_t *self, bytes_t text, login_verdict_t *verdict)
{
    uint8_t digest[crypto_generichash_BYTES];
    entry_t *vacant = NULL;
    credentials_t token;
    crypto_generichash (digest, sizeof digest, text.data, text.size, NULL, 0);
    for (entry_t *entry = self->entries; entry < self->entries + LOGINS_COUNT; entry++) {
        if (memcmp (entry->digest, digest, sizeof digest) == 0)
            return entry;
        if (entry->login.references == 0 && SLIST_EMPTY (&entry->attempts) &&
            (!vacant || s_rank (entry) < s_rank (vacant)))
            vacant = entry;
    }
    *verdict = credentials_parse_token (text, &token) != 0 ? LOGIN_WRONG : LOGIN_LATER;
    if (*verdict == LOGIN_WRONG)
        return NULL;
    if (!vacant || self->unproven_count == UNPROVEN_COUNT) {
        s_warn_of_refusal (self, !vacant);
        return NULL;
    }
    token.spare = token.spare > 0 ? local_secret_spare () : 0;
    s_clear (vacant);
    vacant->all = self;
    vacant->task = (task_t){.run = s_check, .done = s_checked, .login = &vacant->login};
    vacant->login = (login_t){.options = &self->options,
                              .token = token,
                              .slot = (size_t) (vacant - self->entries),
                              .serial = self->attempts,
                              .user = bytes_read_number (digest, sizeof (uint64_t))};
    memcpy (vacant->digest, digest, sizeof digest);
    return vacant;
}

login_t *login_table_in_use (login_table_t *self, uint64_t *mark, size_t first)
{
    uint64_t former = *mark;
    *mark = self->attempts;
    for (size_t i = 0; i < LOGINS_COUNT; i++) {
        entry_t *entry = &self->entries[(first + i) % LOGINS_COUNT];
        if (entry->login.proven && (entry->login.references > 0 || entry->tried > former))
            return &entry->login;
    }
    return NULL;
}

void login_table_try (login_table_t *self, bytes_t token, bool again, login_attempt_t *attempt)
{
    self->attempts++;
    entry_t *entry = s_find (self, token, &attempt->verdict);
    if (!entry)
        return;
    entry->tried = self->attempts;
    attempt->login = &entry->login;
    if (entry->login.proven && !again)
        attempt->verdict = LOGIN_GOOD;
    else if (SLIST_EMPTY (&entry->attempts) && !s_begin_check (self, entry))
        attempt->verdict = LOGIN_LATER;
    else {
        attempt->verdict = LOGIN_WAITS;
        SLIST_INSERT_HEAD (&entry->attempts, attempt, next);
    }
}
