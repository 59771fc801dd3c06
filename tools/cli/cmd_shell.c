/*  cmd_shell.c - `cartwheel shell`: runs one command a line, without the word `cartwheel`.
 *
 *  Each line starts this program again, with the shell's options. A command therefore behaves as it
 *  does outside the shell, and Ctrl-C ends only the command.
 */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "command.h"
#include "line_editor.h"
#include "messages/memory.h"
#include "tools/common/print.h"

#define COMPLETIONS 200u /* limit of keys that are offered */

/*  An argument vector that ends with NULL. It owns its words. */
typedef struct {
    char **items;
    size_t count;
} words_t;

static void s_add (words_t *self, char *word)
{
    self->items = memory_resize (self->items, self->count + 2, sizeof *self->items);
    self->items[self->count++] = word;
    self->items[self->count] = NULL;
}

static void s_clear (words_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        free (self->items[i]);
    free (self->items);
    *self = (words_t){0};
}

/*  Copies this program's own arguments, without the command. They apply to each line. */
static void s_begin (words_t *self, bool keep_json)
{
    FILE *file = fopen ("/proc/self/cmdline", "r");
    char *word = NULL;
    size_t room = 0;
    bool named = false;
    while (file && getdelim (&word, &room, '\0', file) > 0) {
        bool it = !named && self->count && !strcmp (word, "shell");
        named |= it;
        if (!it && (keep_json || strcmp (word, "--json") != 0))
            s_add (self, memory_string (word));
    }
    free (word);
    if (file)
        fclose (file);
    if (!self->count)
        s_add (self, memory_string ("cartwheel"));
}

/*  Splits a line at blanks outside quotes, and adds the words. A backslash is literal, because keys
 *  contain \xNN. The command is case-insensitive. Returns -1 for an unclosed quote. */
static int s_split (words_t *self, const char *line)
{
    for (bool first = true; *(line += strspn (line, " \t\r\n")); first = false) {
        char *word = memory_new (strlen (line) + 1, 1);
        size_t size = 0;
        char quote = 0;
        for (; *line && (quote || !strchr (" \t\r\n", *line)); line++) {
            if (*line == quote)
                quote = 0;
            else if (!quote && (*line == '"' || *line == '\''))
                quote = *line;
            else
                word[size++] = *line;
        }
        for (char *at = word; first && isalpha ((unsigned char) *at); at++)
            *at = (char) tolower ((unsigned char) *at);
        s_add (self, word);
        if (quote)
            return -1;
    }
    return 0;
}

/*  Starts this program with the words. Standard output goes to `output` unless that is -1. Returns
 *  the pid, or 0 on failure. */
static pid_t s_start (const words_t *words, int output)
{
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t interrupt;
    pid_t process = 0;
    sigemptyset (&interrupt);
    sigaddset (&interrupt, SIGINT);
    posix_spawn_file_actions_init (&actions);
    posix_spawnattr_init (&attributes);
    posix_spawnattr_setsigdefault (&attributes, &interrupt);
    posix_spawnattr_setflags (&attributes, POSIX_SPAWN_SETSIGDEF);
    if (output >= 0) {
        posix_spawn_file_actions_adddup2 (&actions, output, STDOUT_FILENO);
        posix_spawn_file_actions_addopen (&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    }
    int error =
        posix_spawn (&process, "/proc/self/exe", &actions, &attributes, words->items, environ);
    posix_spawnattr_destroy (&attributes);
    posix_spawn_file_actions_destroy (&actions);
    if (error)
        command_say ("the command cannot be started: %s", strerror (error));
    return error ? 0 : process;
}

static command_exit_t s_wait (pid_t process)
{
    int status = 0;
    while (process && waitpid (process, &status, 0) < 0 && errno == EINTR)
        ;
    return process && WIFEXITED (status) ? (command_exit_t) WEXITSTATUS (status) : COMMAND_REFUSED;
}

static command_exit_t s_run_line (const char *line)
{
    words_t words = {0};
    command_exit_t result = COMMAND_USAGE;
    s_begin (&words, true);
    if (s_split (&words, line) != 0)
        command_say ("a quote is not closed");
    else
        result = s_wait (s_start (&words, -1));
    s_clear (&words);
    return result;
}

/* ---- lines ---- */

/*  Adds what `cartwheel keys` prints for a prefix. */
static void s_add_keys (words_t *found, const char *prefix)
{
    words_t words = {0};
    int pipes[2];
    if (pipe2 (pipes, O_CLOEXEC) != 0)
        return;
    s_begin (&words, false);
    const char *const more[] = {"keys", "--prefix", prefix};
    for (size_t i = 0; i < sizeof more / sizeof more[0]; i++)
        s_add (&words, memory_string (more[i]));
    pid_t process = s_start (&words, pipes[1]);
    close (pipes[1]);
    FILE *file = fdopen (pipes[0], "r");
    char *line = NULL;
    size_t room = 0;
    while (file && found->count < COMPLETIONS && getline (&line, &room, file) > 0) {
        line[strcspn (line, "\n")] = '\0';
        s_add (found, memory_string (line));
    }
    free (line);
    if (file)
        fclose (file); /* the closed pipe stops a long listing */
    s_wait (process);
    s_clear (&words);
}

static char **s_complete (const char *prefix, bool first)
{
    words_t found = {0};
    for (size_t i = 0; first && command_at (i); i++)
        if (!strncasecmp (command_at (i)->name, prefix, strlen (prefix)))
            s_add (&found, memory_string (command_at (i)->name));
    if (!first)
        s_add_keys (&found, prefix);
    return found.items;
}

/*  After a blank: the command's synopsis, without the arguments that are already typed. */
static const char *s_hint (const char *line)
{
    words_t words = {0};
    const command_t *command = NULL;
    if (s_split (&words, line) == 0 && words.count > 0 && line[strlen (line) - 1] == ' ')
        command = command_find (words.items[0]);
    const char *hint = command && command->synopsis ? command->synopsis : "";
    for (size_t i = 1; i < words.count; i++) {
        const char *next = strchr (hint, ' ');
        hint = next && isupper ((unsigned char) *hint) && *words.items[i] != '-' ? next + 1 : "";
    }
    s_clear (&words);
    return hint;
}

/*  Reads a line from a file or a pipe, unbuffered. A command such as `put KEY -` may read the
 *  following lines. */
static char *s_read_line (void)
{
    char *line = NULL, byte;
    size_t size = 0;
    ssize_t got;
    while ((got = read (STDIN_FILENO, &byte, 1)) == 1 && byte != '\n') {
        line = memory_grow (line, size, 1);
        line[size++] = byte;
    }
    if (got != 1 && !size)
        return NULL;
    line = memory_resize (line, size + 1, 1);
    line[size] = '\0';
    return line;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) options;
    (void) client;
    bool person = isatty (STDIN_FILENO) && isatty (STDOUT_FILENO);
    command_exit_t result = COMMAND_DONE;
    char *line;
    line_editor_t *editor = NULL;
    signal (SIGINT, SIG_IGN);
    if (person) {
        puts ("Type one command per line.  `help` lists them, `quit` or Ctrl-D ends.");
        editor = line_editor_new (s_complete, s_hint);
    }
    while ((line = person ? line_editor_read (editor) : s_read_line ())) {
        const char *word = line + strspn (line, " \t\r\n");
        size_t size = strcspn (word, " \t\r\n");
        bool ends = size == 4 && (!strncasecmp (word, "quit", 4) || !strncasecmp (word, "exit", 4));
        if (size && *word != '#' && !ends)
            result = s_run_line (word);
        free (line);
        if (ends)
            break;
    }
    line_editor_destroy (&editor);
    return result;
}

const command_t command_shell = {
    .name = "shell",
    .summary = "Run commands interactively",
    .help = "Type one command per line, without the word `cartwheel`. Options of the shell apply "
            "to every command. Tab completes commands and keys. Put quotes around text with "
            "spaces. Lines that begin with `#` are ignored.\n\n"
            "Commands may also come from standard input. The exit status is that of the last "
            "command.",
    .example = "  cartwheel --node localhost:7101 shell\n",
    .json = true,
    .offline = true,
    .local = true,
    .run = s_run,
};
