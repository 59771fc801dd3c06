/*  supervisor.c - see supervisor.h. */
#include "supervisor.h"

#include <czmq.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/wait.h>

#include "actors/runtime/folder/copy_file.h"
#include "actors/runtime/system/host.h"
#include "actors/runtime/system/log.h"
#include "actors/runtime/node.h"
#include "actors/runtime/config/shard_config.h"
#include "actors/runtime/system/systemd.h"
#include "core/ring.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/folder.h"
#include "tools/cli/interrupt.h"
#include "greeting.h"
#include "exit_status.h"
#include "shard_backup.h"
#include "shard_folders.h"
#include "shard_process.h"

constexpr uint64_t TICK_MS = 250;
constexpr uint64_t PAUSE_MIN_US = 250'000;
constexpr uint64_t PAUSE_MAX_US = 16'000'000;
/* A shard that has run so long begins with the least pause again. */
constexpr uint64_t STEADY_US = 10'000'000;
constexpr int LOCK_MS = 3'000; /* The shards of a killed supervisor end within this time. */
constexpr int LOCK_PAUSE_MS = 20;

typedef struct {
    pid_t pid;     /* 0: it does not run */
    bool serves;   /* This process has opened its store and its ports. */
    bool reported; /* It has sent `report`. */
    bool discards; /* It was told to end, and its folder goes then. */
    bool tried;    /* A process of this shard has served, or has ended. */
    /* A process of this shard has reported that it is a member, so --lose-data is used up. */
    bool was_member;
    uint64_t started_us;
    uint64_t due_us;      /* the earliest time of the next start */
    uint64_t pause_us;    /* before the last start */
    uint64_t alive_us;    /* when it last showed that its threads run */
    uint64_t watchdog_us; /* It is killed after so long a silence; 0: never. */
    shard_report_t report;
    char why[LIMIT_SENTENCE_BYTES]; /* why it ends; empty: it has not said */
} shard_t;

typedef struct {
    const config_t *node;
    const char *own_file;
    log_t log;
    uint64_t watchdog_us; /* systemd's; 0: it does not watch */
    uint64_t now_us;
    uint64_t told_us; /* when systemd's watchdog was last told */
    bool ready;
    bool stops;
    uint64_t lacking_bytes; /* of disk space for new shards; unless it is 0, none is started */
    int status;
    char why[LIMIT_SENTENCE_BYTES]; /* for a status other than EXIT_DONE */
    shard_t shards[LIMIT_SHARDS_COUNT];
    shard_view_t view;
    uint64_t folders; /* of further shards, as folder_shards */
    shard_backup_t backup;
} supervisor_t;

__attribute__ ((format (printf, 3, 4))) static void s_log (const supervisor_t *self, level_t level,
                                                           const char *format, ...)
{
    char text[LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    log_write (&self->log, "supervisor", level, text);
}

static void s_signal_all (const supervisor_t *self, int number)
{
    for (unsigned i = 0; i < LIMIT_SHARDS_COUNT; i++)
        if (self->shards[i].pid > 0)
            kill (self->shards[i].pid, number);
}

/*  Begins the end of the node. The first failure decides its status. */
static void s_stop (supervisor_t *self, int number, int status, const char *why)
{
    if (self->status == EXIT_DONE && status != EXIT_DONE) {
        self->status = status;
        snprintf (self->why, sizeof self->why, "%s", why);
    }
    if (self->stops)
        return;
    self->stops = true;
    systemd_tell ("STOPPING=1\nSTATUS=%s", why);
    s_signal_all (self, number);
}

/* ---- the end of a shard ---- */

/*  Handles a shard that has ended or could not start, with the reason in its `why`. */
static void s_fail (supervisor_t *self, unsigned i, int status)
{
    shard_t *shard = &self->shards[i];
    if (node_explain_end (self->node, shard->why))
        s_stop (self, SIGTERM, EXIT_FAILED, shard->why);
    if (self->stops && i > 0 && shard->alive_us <= shard->started_us)
        return; /* A further shard that could not start does not make the stop fail. */
    if (self->stops || (i == 0 && (!shard->tried || status == EXIT_SETTINGS))) {
        s_stop (self, SIGTERM, status, shard->why);
        return;
    }
    bool steady = self->now_us - shard->started_us >= STEADY_US;
    shard->pause_us = steady || shard->pause_us == 0 ? PAUSE_MIN_US : 2 * shard->pause_us;
    shard->pause_us = MIN_OF (shard->pause_us, PAUSE_MAX_US);
    shard->due_us = self->now_us + shard->pause_us;
    shard->tried = true;
    /* The reason may speak of "this node" and its "data folder", which are the shard's alone. */
    char folder[64] = "";
    if (i > 0)
        snprintf (folder, sizeof folder, " (its data directory is only shard-%u in node/data)",
                  i + 1);
    s_log (self, LEVEL_ERROR, "shard %u is down, and restarts in %.2g s%s: %.900s", i + 1,
           (double) shard->pause_us / 1e6, folder, shard->why);
}

static void s_forget (supervisor_t *self, unsigned i)
{
    self->shards[i] = (shard_t){.tried = true, .was_member = true};
    self->folders &= ~(UINT64_C (1) << i);
}

static void s_discard (supervisor_t *self, unsigned i)
{
    shard_t *shard = &self->shards[i];
    bool left = shard->report.member;
    if (shard_folders_discard (self->node->data, i, shard->why) != 0) {
        s_fail (self, i, EXIT_FAILED);
        return;
    }
    s_log (self, LEVEL_NOTICE, "shard %u %s, and its directory is deleted", i + 1,
           left ? "has handed over its slots" : "never joined");
    s_forget (self, i);
}

/*  A shard leaves only when its store is empty. So a folder that still has records is a copy from
 *  before that, such as a restored backup, and no member has received them from it. */
static void s_retire (supervisor_t *self, unsigned i)
{
    shard_t *shard = &self->shards[i];
    char name[NAME_MAX];
    if (!shard->report.data)
        s_discard (self, i);
    else if (shard_folders_set_aside (self->node->data, i, name, sizeof name, shard->why) != 0)
        s_fail (self, i, EXIT_FAILED);
    else {
        s_log (self, LEVEL_ERROR,
               "shard %u has left the cluster, but its directory may hold the only copy of some "
               "keys; it is kept as %.512s/%s, and `cartwheeld --export` reads it. Import it only "
               "if the cluster lacks keys, because keys that were deleted since would return",
               i + 1, self->node->data, name);
        s_forget (self, i);
    }
}

static void s_reap (supervisor_t *self, unsigned i)
{
    shard_t *shard = &self->shards[i];
    int ended = 0;
    while (waitpid (shard->pid, &ended, 0) < 0 && errno == EINTR)
        ;
    close (self->view.links[i]);
    self->view.links[i] = -1;
    shard->pid = 0;
    shard->serves = shard->reported = false;
    shard_backup_lose (&self->backup, &self->view, i);
    int status = WIFEXITED (ended) ? WEXITSTATUS (ended) : EXIT_FAILED;
    if (WIFSIGNALED (ended))
        snprintf (shard->why, sizeof shard->why, "the process of shard %u was killed: %s", i + 1,
                  strsignal (WTERMSIG (ended)));
    else if (!*shard->why)
        snprintf (shard->why, sizeof shard->why, "the process of shard %u exited with %d", i + 1,
                  status);
    if (shard->discards && status == EXIT_DONE) /* Else its name may lead to another folder. */
        s_retire (self, i);
    else
        s_fail (self, i, status == EXIT_DONE || status == EXIT_SETTINGS ? status : EXIT_FAILED);
}

/* ---- what each shard should do ---- */

/*  Counts the shards that divide the machine. After a lost disk, only the cluster knows all. */
static unsigned s_sharers (const supervisor_t *self)
{
    uint64_t shards = self->lacking_bytes > 0 ? self->folders | 1 : shard_config_set (self->node);
    return (unsigned) __builtin_popcountll (shards | self->shards[0].report.shards);
}

/*  With the memory engine, a node outlives its folder, which a cleaner of /tmp may delete. A shard
 *  needs one to start, so a new and empty folder takes over the pin's descriptor. */
static void s_renew_folder (const config_t *node)
{
    folder_pin_t pin = {0};
    if (node->engine == ENGINE_MEMORY && folder_pin_check (&node->pin, NULL) == FOLDER_DELETED &&
        host_make_folder (node->pin.name) == 0 && folder_pin_open (&pin, node->pin.name) == 0 &&
        folder_empty (pin.path))
        (void) dup3 (pin.file, node->pin.file, O_CLOEXEC);
    folder_pin_close (&pin);
}

static void s_start (supervisor_t *self, unsigned i)
{
    shard_t *shard = &self->shards[i];
    s_renew_folder (self->node);
    config_t *config = shard_config_new (self->node, i, s_sharers (self), shard->why);
    shard->started_us = self->now_us;
    shard->discards = false;
    shard->watchdog_us = self->watchdog_us;
    pid_t pid = -1;
    if (config && (i == 0 || shard_config_make_folder (self->node->data, i, shard->why) == 0)) {
        config->settings.lose_data &= !shard->was_member;
        config->settings.lacking_bytes = self->lacking_bytes;
        config->has_served |= self->shards[0].tried;
        pid = shard_process_start (config, &self->view.links[i], shard->why);
    }
    config_destroy (&config);
    if (pid < 0) {
        s_fail (self, i, EXIT_FAILED);
        return;
    }
    shard->pid = pid;
    shard->why[0] = '\0';
    self->folders |= (uint64_t) (i > 0) << i;
}

/*  Returns true if the setting includes the further shard, and its node stays in a cluster. */
static bool s_is_wanted (const supervisor_t *self, unsigned i)
{
    const shard_report_t *first = &self->shards[0].report;
    return i < self->node->settings.shards && first->member && first->state <= MEMBER_UP &&
           (self->lacking_bytes == 0 || (self->folders >> i & 1));
}

static bool s_is_member (const supervisor_t *self, unsigned i)
{
    return self->shards[0].report.shards >> i & 1;
}

static bool s_should_run (supervisor_t *self, unsigned i)
{
    if (i == 0 || s_is_wanted (self, i) || s_is_member (self, i))
        return true;
    if (self->folders >> i & 1) /* An operator may have moved it since. */
        self->folders = folder_shards (self->node->data);
    return self->folders >> i & 1;
}

/*  Returns true if the first shard knows that this further one is no member. A folder goes only
 *  then, because the first has to tell the cluster once the shard is gone. */
static bool s_is_outside (const supervisor_t *self, unsigned i)
{
    const shard_t *first = &self->shards[0];
    return i > 0 && first->reported && first->report.member && !s_is_member (self, i);
}

/*  Returns true if a further shard that runs has nothing left to do. */
static bool s_is_spent (const supervisor_t *self, unsigned i)
{
    const shard_t *shard = &self->shards[i];
    if (!shard->reported || !s_is_outside (self, i))
        return false;
    return shard->report.member ? shard->report.state == MEMBER_LEFT
                                : !shard->report.data && !s_is_wanted (self, i);
}

/*  Returns the same for a shard that is down. One that cannot start never reports. */
static bool s_is_unused (const supervisor_t *self, unsigned i)
{
    return self->shards[i].tried && s_is_outside (self, i) && !s_is_wanted (self, i) &&
           shard_folders_is_unused (self->node->data, i);
}

static void s_review (supervisor_t *self, unsigned i)
{
    shard_t *shard = &self->shards[i];
    if (shard->pid == 0) {
        if (self->now_us < shard->due_us || !s_should_run (self, i))
            return;
        if (s_is_unused (self, i))
            s_discard (self, i);
        else
            s_start (self, i);
    } else if (shard->serves && shard->watchdog_us > 0 &&
               self->now_us > shard->alive_us + shard->watchdog_us) {
        s_log (self, LEVEL_ERROR, "shard %u has stood still for WatchdogSec, and is killed", i + 1);
        shard->serves = false;
        kill (shard->pid, SIGKILL);
    } else if (!shard->discards && s_is_spent (self, i)) {
        shard->discards = true;
        kill (shard->pid, SIGTERM);
    }
}

/* ---- systemd ---- */

static void s_tell_systemd (supervisor_t *self)
{
    if (self->watchdog_us > 0 && self->now_us >= self->told_us + self->watchdog_us / 4) {
        self->told_us = self->now_us;
        systemd_tell ("WATCHDOG=1");
    }
    for (unsigned i = 0; i < LIMIT_SHARDS_COUNT; i++)
        if (self->ready || (self->shards[i].pid > 0 && !self->shards[i].tried))
            return;
    self->ready = true;
    greeting_tell_systemd (self->node);
    if (self->own_file)
        greeting_print (self->own_file, self->node);
}

/*  Returns what follows `name` at the start of the text, or NULL. */
static const char *s_value (const char *text, const char *name)
{
    return strncmp (text, name, strlen (name)) == 0 ? text + strlen (name) : NULL;
}

/*  Takes what the shard would tell systemd (systemd.h). */
static void s_take_notice (supervisor_t *self, unsigned i, const char *text)
{
    shard_t *shard = &self->shards[i];
    const char *watchdog = s_value (text, "WATCHDOG_USEC=");
    if (s_value (text, "STATUS=")) {
        if (i == 0 && !self->stops)
            systemd_tell ("%s", text);
        return;
    }
    shard->alive_us = self->now_us;
    if (s_value (text, "READY=1"))
        shard->serves = shard->tried = true;
    else if (s_value (text, "STOPPING=1"))
        shard->serves = false;
    else if (s_value (text, "EXTEND_TIMEOUT_USEC="))
        systemd_tell ("%s", text);
    else if (watchdog && self->watchdog_us > 0)
        shard->watchdog_us = strtoull (watchdog, NULL, 10);
}

/* ---- the loop ---- */

static void s_hear (supervisor_t *self, unsigned i)
{
    shard_t *shard = &self->shards[i];
    shard_note_t note;
    int got;
    while ((got = shard_link_receive (self->view.links[i], &note)) > 0)
        if (note.kind == SHARD_NOTIFY)
            s_take_notice (self, i, note.text);
        else if (note.kind == SHARD_FAILED)
            snprintf (shard->why, sizeof shard->why, "%.*s", (int) sizeof shard->why - 1,
                      note.text);
        else if (note.kind == SHARD_REPORT) {
            shard->report = note.report;
            shard->reported = true;
            shard->was_member |= note.report.member;
            self->view.layout = self->shards[0].report.layout;
        } else {
            /* A shard that is no member has no slots, and may be unable to start. */
            const shard_report_t *first = &self->shards[0].report;
            self->view.needed = first->member ? first->shards : self->folders;
            shard_backup_take (&self->backup, &self->view, i, &note);
        }
    if (got < 0)
        s_reap (self, i);
}

static void s_heed (supervisor_t *self, int signals)
{
    for (int number; (number = interrupt_take (signals)) != 0;)
        if (number == SIGHUP)
            s_signal_all (self, SIGHUP);
        else
            s_stop (self, number, EXIT_DONE, "finishing the requests in progress");
}

/*  Does what is due, and waits for news. Returns false when the node has ended. */
static bool s_tick (supervisor_t *self, int signals)
{
    struct pollfd items[1 + LIMIT_SHARDS_COUNT] = {{.fd = signals, .events = POLLIN}};
    size_t count = 1;
    for (unsigned i = 0; i < LIMIT_SHARDS_COUNT; i++) {
        if (!self->stops)
            s_review (self, i);
        if (self->shards[i].pid > 0)
            items[count++] = (struct pollfd){.fd = self->view.links[i], .events = POLLIN};
    }
    if (!self->stops)
        s_tell_systemd (self);
    else if (count == 1)
        return false;
    poll (items, count, TICK_MS);
    self->now_us = host_now_us ();
    s_heed (self, signals); /* first, because a signal to the whole group ends the shards too */
    for (unsigned i = 0; i < LIMIT_SHARDS_COUNT; i++)
        if (self->shards[i].pid > 0)
            s_hear (self, i);
    return true;
}

/*  Locks the node's folder against another supervisor. The shards inherit the descriptor, so the
 *  lock lasts until the last of them has ended. Returns it, or -1 with the status set. */
static int s_take_folder (supervisor_t *self)
{
    const char *data = self->node->data;
    int folder = open (data, O_RDONLY | O_DIRECTORY);
    if (folder < 0) {
        self->status = EXIT_SETTINGS;
        snprintf (
            self->why, sizeof self->why,
            "node/data: cannot open %.512s: %s; choose a directory that this user can write to",
            data, strerror (errno));
        return -1;
    }
    int ms = 0;
    for (; ms < LOCK_MS && flock (folder, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
         ms += LOCK_PAUSE_MS)
        zclock_sleep (LOCK_PAUSE_MS);
    if (ms >= LOCK_MS)
        snprintf (self->why, sizeof self->why,
                  "another node is running on %.512s; stop it, or give this one its own node/data",
                  data);
    else if (copy_file_spread (data, self->why) == 0)
        return folder;
    self->status = EXIT_FAILED;
    close (folder);
    return -1;
}

static void s_check_room (supervisor_t *self)
{
    self->lacking_bytes = shard_folders_lacking_bytes (self->node);
    if (self->lacking_bytes > 0)
        s_log (self, LEVEL_ERROR,
               "the disk lacks %llu MB for node/shards = %u, so the node serves with its present "
               "shards; make room and restart it, or lower the setting",
               (unsigned long long) (self->lacking_bytes >> 20) + 1, self->node->settings.shards);
}

int supervisor_run (const config_t *node, int signals, const char *own_file)
{
    supervisor_t *self = memory_new (1, sizeof *self);
    self->node = node;
    self->own_file = own_file;
    log_init (&self->log, node->settings.name, node->level);
    self->log.pin = &node->pin;
    for (unsigned i = 0; i < LIMIT_SHARDS_COUNT; i++)
        self->view.links[i] = -1;
    const char *watchdog = systemd_watches () ? getenv ("WATCHDOG_USEC") : NULL;
    self->watchdog_us = watchdog ? strtoull (watchdog, NULL, 10) : 0;
    zsys_shutdown (); /* frees the ports that this process has used */
    signal (SIGCHLD, SIG_DFL);
    int folder = s_take_folder (self);
    if (folder >= 0) {
        self->folders = folder_shards (node->data);
        self->now_us = host_now_us ();
        s_check_room (self);
        s_log (self, LEVEL_NOTICE, "running %u shards; node/shards = %u", s_sharers (self),
               node->settings.shards);
        while (s_tick (self, signals))
            ;
        close (folder);
    }
    int status = self->status;
    if (status != EXIT_DONE)
        log_print ("cartwheeld: %s\n", folder_pin_reveal (&node->pin, self->why));
    free (self);
    return status;
}
