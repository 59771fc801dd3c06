/*  cmd_shell.c - `cartwheel shell`: runs one command a line, without the word `cartwheel`.
 *
 *  Each line starts this program again, with the shell's options. A command therefore behaves as it
 *  does outside the shell, and at the prompt Ctrl-C ends only the command.
 */
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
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
#include "messages/minmax.h"
#include "shell_line.h"
#include "store/thread_limit.h"
#include "tools/common/print.h"
#include "messages/utf8.h"

#define BLANKS " \t\r\n"
constexpr uint64_t LINE_BYTES = 2 * 1024 * 1024; /* Linux passes no more to a program by default */
#define COMPLETIONS 200u                         /* limit of keys that are offered */

/*  Copies this program's own arguments, without the command. They apply to each line. */
static void s_begin (shell_line_t *self, bool keep_json)
{
    FILE *file = fopen ("/proc/self/cmdline", "r");
    char *word = NULL;
    size_t room = 0;
    bool named = false;
    while (file && getdelim (&word, &room, '\0', file) > 0) {
        bool it = !named && self->count && !strcmp (word, "shell");
        named |= it;
        if (!it && (keep_json || strcmp (word, "--json") != 0))
            shell_line_add (self, memory_string (word));
    }
    free (word);
    if (file)
        fclose (file);
    if (!self->count)
        shell_line_add (self, memory_string ("cartwheel"));
}

/*  Starts this program with the words. Standard output goes to `output` unless that is -1. Returns
 *  the pid, or 0 on failure. */
static pid_t s_start (const shell_line_t *words, int output)
{
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t interrupt, none;
    pid_t process = 0;
    sigemptyset (&none);
    sigemptyset (&interrupt);
    sigaddset (&interrupt, SIGINT);
    posix_spawn_file_actions_init (&actions);
    posix_spawnattr_init (&attributes);
    posix_spawnattr_setsigdefault (&attributes, &interrupt);
    posix_spawnattr_setsigmask (&attributes, &none);
    posix_spawnattr_setflags (&attributes, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
    if (output >= 0) {
        posix_spawn_file_actions_adddup2 (&actions, output, STDOUT_FILENO);
        posix_spawn_file_actions_addopen (&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    }
    int error =
        posix_spawn (&process, "/proc/self/exe", &actions, &attributes, words->items, environ);
    posix_spawnattr_destroy (&attributes);
    posix_spawn_file_actions_destroy (&actions);
    if (error == E2BIG)
        command_say ("a word is too long for a command line; `put KEY -` reads a large value from "
                     "standard input");
    else if (error)
        command_say ("the command cannot be started: %s", thread_limit_strerror (error));
    return error ? 0 : process;
}

static command_exit_t s_wait (pid_t process)
{
    int status = 0;
    while (process && waitpid (process, &status, 0) < 0 && errno == EINTR)
        ;
    return process && WIFEXITED (status) ? (command_exit_t) WEXITSTATUS (status) : COMMAND_REFUSED;
}

static bool s_quits (const char *line)
{
    const char *word = line + strspn (line, BLANKS);
    return strcspn (word, BLANKS) == 4 &&
           (!strncasecmp (word, "quit", 4) || !strncasecmp (word, "exit", 4));
}

/*  The status with which `quit` ends the shell. */
static command_exit_t s_quit (const char *line, command_exit_t result)
{
    const char *rest = line + strspn (line, BLANKS) + strlen ("quit");
    rest += strspn (rest, BLANKS);
    if (!*rest || *rest == '#')
        return result;
    command_say ("quit and exit take no argument; exiting anyway");
    return MAX_OF (result, COMMAND_USAGE);
}

/*  Refuses `delete a # note` and `delete a; get b`, which would delete three keys. A command
 *  without a list of arguments refuses such words itself. */
static bool s_fits (const shell_line_t *words)
{
    const command_t *command = options_find_command ((int) words->count - 1, words->items + 1);
    if (!words->syntax || !command || command->max_arguments <= 2)
        return true;
    command_say ("\"%s\" would be an argument of %s. Put a comment or another command on its own "
                 "line, or put quotes around the argument",
                 words->items[words->syntax], command->name);
    return false;
}

/*  Runs a line, and sets `result`. An empty line or a comment leaves it unchanged. */
static void s_run_line (const char *line, size_t size, command_exit_t *result)
{
    size_t blanks = strspn (line, BLANKS);
    if (blanks == size || line[blanks] == '#')
        return;
    shell_line_t words = {0};
    s_begin (&words, true);
    const char *why = shell_line_split (&words, line, size);
    if (why)
        command_say ("%s", why);
    *result = why || !s_fits (&words) ? COMMAND_USAGE : s_wait (s_start (&words, -1));
    shell_line_clear (&words);
}

/* ---- lines ---- */

/*  Adds what `cartwheel keys` prints for a prefix. */
static void s_add_keys (shell_line_t *found, const char *prefix)
{
    shell_line_t words = {0};
    int pipes[2];
    if (pipe2 (pipes, O_CLOEXEC) != 0)
        return;
    s_begin (&words, false);
    const char *const more[] = {"keys", "--prefix", prefix};
    for (size_t i = 0; i < sizeof more / sizeof more[0]; i++)
        shell_line_add (&words, memory_string (more[i]));
    pid_t process = s_start (&words, pipes[1]);
    close (pipes[1]);
    FILE *file = fdopen (pipes[0], "r");
    char *line = NULL;
    size_t room = 0;
    while (file && found->count < COMPLETIONS && getline (&line, &room, file) > 0) {
        line[strcspn (line, "\n")] = '\0';
        shell_line_add (found, memory_string (line));
    }
    free (line);
    if (file)
        fclose (file); /* the closed pipe stops a long listing */
    s_wait (process);
    shell_line_clear (&words);
}

static char **s_complete (const char *prefix, bool first)
{
    shell_line_t found = {0};
    for (size_t i = 0; first && command_at (i); i++)
        if (!strncasecmp (command_at (i)->name, prefix, strlen (prefix)))
            shell_line_add (&found, memory_string (command_at (i)->name));
    if (!first)
        s_add_keys (&found, prefix);
    return found.items;
}

/*  After a blank: the command's synopsis, without the arguments that are already typed. */
static const char *s_hint (const char *line)
{
    shell_line_t words = {0};
    const command_t *command = NULL;
    if (!shell_line_split (&words, line, strlen (line)) && words.count > 0 &&
        line[strlen (line) - 1] == ' ')
        command = command_find (words.items[0]);
    const char *hint = command && command->synopsis ? command->synopsis : "";
    for (size_t i = 1; i < words.count; i++) {
        const char *next = strchr (hint, ' ');
        hint = next && isupper ((unsigned char) *hint) && *words.items[i] != '-' ? next + 1 : "";
    }
    shell_line_clear (&words);
    return hint;
}

/*  Returns the status of the last command. */
static command_exit_t s_run_prompt (void)
{
    command_exit_t result = COMMAND_DONE;
    signal (SIGINT, SIG_IGN);
    puts ("Type one command per line.  `help` lists them, `quit` or Ctrl-D ends.");
    line_editor_t *editor = line_editor_new (s_complete, s_hint);
    char *line;
    for (; (line = line_editor_read (editor)) && !s_quits (line); free (line))
        s_run_line (line, strlen (line), &result);
    result = line ? s_quit (line, result) : result;
    free (line);
    line_editor_destroy (&editor);
    return result;
}

/*  Runs a line of a file. Ctrl-C ends the shell, but only when the command has cleaned up. */
static command_exit_t s_run_numbered (const char *line, size_t size, size_t number)
{
    command_exit_t result = COMMAND_DONE;
    sigset_t interrupt, pending;
    sigemptyset (&interrupt);
    sigaddset (&interrupt, SIGINT);
    sigprocmask (SIG_BLOCK, &interrupt, NULL);
    s_run_line (line, size, &result);
    sigpending (&pending);
    if (sigismember (&pending, SIGINT))
        command_say ("interrupted at line %zu; the lines after it were not run", number);
    else if (result > COMMAND_ABSENT)
        command_say ("line %zu failed", number);
    sigprocmask (SIG_UNBLOCK, &interrupt, NULL);
    return result;
}

/*  Reads the next line, and adds a NUL. False at the end, or if the line is too long. */
static bool s_read_line (buffer_t *line)
{
    buffer_trim (line);
    for (int byte = 0; byte != '\n' && !line->overflowed && (byte = getchar ()) != EOF;)
        buffer_append (line, &(char){(char) byte}, 1);
    return line->size > 0 && !line->overflowed && buffer_append (line, "", 1) == 0;
}

/*  Runs the lines of a file or a pipe, and returns their highest status. */
static command_exit_t s_run_file (void)
{
    command_exit_t worst = COMMAND_DONE;
    buffer_t line;
    buffer_init (&line, LINE_BYTES + 1);
    size_t number = 1;
    signal (SIGINT, SIG_DFL);
    setvbuf (stdin, NULL, _IONBF, 0); /* `put KEY -` reads the lines that follow */
    for (; s_read_line (&line); number++) {
        size_t mark =
            number == 1 && bytes_begin (buffer_view (&line), bytes_text (UTF8_BOM)) ? 3 : 0;
        const char *text = (const char *) line.data + mark;
        if (s_quits (text)) {
            worst = s_quit (text, worst);
            break;
        }
        command_exit_t result = s_run_numbered (text, line.size - 1 - mark, number);
        worst = MAX_OF (result, worst);
    }
    if (line.overflowed)
        command_say ("line %zu is longer than the limit of %" PRIu64
                     " bytes; the lines after it were not run",
                     number, LINE_BYTES);
    else if (ferror (stdin))
        command_say ("standard input cannot be read: %s", strerror (errno));
    if ((line.overflowed || ferror (stdin)) && worst < COMMAND_REFUSED)
        worst = COMMAND_REFUSED;
    buffer_clear (&line);
    return worst;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) options;
    (void) client;
    return isatty (STDIN_FILENO) && isatty (STDOUT_FILENO) ? s_run_prompt () : s_run_file ();
}

const command_t command_shell = {
    .name = "shell",
    .summary = "Run commands interactively",
    .help = "Type one command per line, without `cartwheel`. Options of the shell apply "
            "to every command. Tab completes commands and keys. Put quotes around text with "
            "spaces. A JSON object or array needs none, and is stored as typed. Inside double "
            "quotes, \\\" is a quote; in such text, \\\\ is a backslash. Other backslashes are "
            "literal. Lines that begin with `#` "
            "are ignored; a comment cannot follow a command.\n\n"
            "With commands from a file or pipe, the shell continues after a failure, and exits "
            "with the highest status of any command. Ctrl-C stops it.",
    .example = "  cartwheel --node localhost:7101 shell\n",
    .json = true,
    .offline = true,
    .local = true,
    .run = s_run,
};
