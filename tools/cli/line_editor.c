/*  line_editor.c - see line_editor.h. */
#include "line_editor.h"

#include <errno.h>
#include <locale.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <wchar.h>

#include "messages/memory.h"
#include "tools/common/print.h"

#define PROMPT "cartwheel> "

#ifdef HAVE_LIBEDIT

#include <histedit.h>

#define HISTORY_LINES 1000

struct line_editor {
    EditLine *edit;
    History *history;
    char *history_path; /* NULL: the user has no home */
    line_editor_complete_t *complete;
    line_editor_hint_t *hint;
    bool interrupted;
};

static line_editor_t *s_self (EditLine *edit)
{
    void *self = NULL;
    el_get (edit, EL_CLIENTDATA, &self);
    return self;
}

static const char *s_prompt (EditLine *edit)
{
    (void) edit;
    return PROMPT;
}

/*  Draws the hint dimly behind the cursor, if the line has room. Returns whether it did. */
static bool s_show_hint (line_editor_t *self)
{
    const LineInfo *line = el_line (self->edit);
    const char *terminal = getenv ("TERM");
    if (line->cursor != line->lastchar || !terminal || !strcmp (terminal, "dumb"))
        return false;
    char *text = memory_text (line->buffer, (size_t) (line->lastchar - line->buffer));
    const char *hint = self->hint (text);
    struct winsize window = {0};
    ioctl (STDOUT_FILENO, TIOCGWINSZ, &window);
    bool fits = *hint && sizeof PROMPT + strlen (text) + strlen (hint) <
                             (window.ws_col ? window.ws_col : 80u);
    if (fits)
        printf ("\033[2m%s\033[0m\033[%zuD", hint, strlen (hint));
    free (text);
    return fits;
}

/*  Shows a hint while it waits for a key, and erases it before libedit draws. libedit itself has no
 *  hints. */
static int s_read_character (EditLine *edit, wchar_t *character)
{
    line_editor_t *self = s_self (edit);
    bool hinted = s_show_hint (self);
    fflush (stdout);
    mbstate_t state = {0};
    ssize_t got;
    for (char byte; (got = read (STDIN_FILENO, &byte, 1)) == 1;) {
        size_t size = mbrtowc (character, &byte, 1, &state);
        if (size <= 1)
            break;
        if (size == (size_t) -1)
            state = (mbstate_t){0};
    }
    self->interrupted = got < 0 && errno == EINTR;
    if (hinted)
        fputs ("\033[K", stdout);
    return (int) got;
}

/*  Writes a word in place of the `typed` one, in quotes if it needs them. */
static void s_replace_word (EditLine *edit, const char *typed, const char *word, bool whole)
{
    const char *quote = strchr (word, '\'') ? "\"" : strpbrk (word, " \"") ? "'" : "";
    char *text = print_format ("%s%s%s%s", quote, word, whole ? quote : "", whole ? " " : "");
    el_deletestr (edit, (int) mbstowcs (NULL, typed, 0));
    el_insertstr (edit, text);
    free (text);
}

/*  Where the word at the cursor begins. */
static const char *s_word_start (const LineInfo *line)
{
    const char *start = line->buffer;
    char quote = 0;
    for (const char *at = start; at < line->cursor; at++)
        if (*at == quote)
            quote = 0;
        else if (!quote && (*at == '"' || *at == '\''))
            quote = *at;
        else if (!quote && *at == ' ')
            start = at + 1;
    return start;
}

/*  The size of the words' common prefix, in bytes of whole characters. */
static size_t s_common_size (char *const *words)
{
    size_t size = strlen (words[0]);
    for (size_t i = 1; words[i]; i++)
        while (size > 0 &&
               (strncmp (words[i], words[0], size) != 0 || (words[0][size] & 0xc0) == 0x80))
            size--;
    return size;
}

/*  Tab completes as far as all candidates agree, or else lists them. */
static unsigned char s_complete (EditLine *edit, int key)
{
    (void) key;
    const LineInfo *line = el_line (edit);
    const char *start = s_word_start (line);
    char *typed = memory_text (start, (size_t) (line->cursor - start));
    const char *prefix = typed + (*typed == '"' || *typed == '\'');
    char **words = s_self (edit)->complete (prefix, start == line->buffer);
    unsigned char result = CC_ERROR;
    if (words && (!words[1] || s_common_size (words) > strlen (prefix))) {
        words[0][s_common_size (words)] = '\0';
        s_replace_word (edit, typed, words[0], !words[1]);
        result = CC_REFRESH;
    } else if (words) {
        for (size_t i = 0; words[i]; i++)
            printf ("%s%s%s", i ? "  " : "\n", words[i], words[i + 1] ? "" : "\n");
        result = CC_REDISPLAY;
    }
    for (size_t i = 0; words && words[i]; i++)
        free (words[i]);
    free (words);
    free (typed);
    return result;
}

/*  Only ends the read. */
static void s_on_interrupt (int number)
{
    (void) number;
}

line_editor_t *line_editor_new (line_editor_complete_t *complete, line_editor_hint_t *hint)
{
    /* Keys are UTF-8, and in the C locale libedit drops all that is not ASCII. */
    if (!setlocale (LC_CTYPE, "C.UTF-8"))
        setlocale (LC_CTYPE, "");
    const char *home = getenv ("HOME");
    line_editor_t *self = memory_new (1, sizeof *self);
    self->edit = el_init ("cartwheel", stdin, stdout, stderr);
    self->history = history_init ();
    self->complete = complete;
    self->hint = hint;
    HistEvent event;
    history (self->history, &event, H_SETSIZE, HISTORY_LINES);
    if (home && *home) {
        self->history_path = print_format ("%s/.cartwheel_history", home);
        history (self->history, &event, H_LOAD, self->history_path);
    }
    el_set (self->edit, EL_CLIENTDATA, self);
    el_set (self->edit, EL_PROMPT, s_prompt);
    el_set (self->edit, EL_EDITOR, "emacs");
    el_set (self->edit, EL_HIST, history, self->history);
    el_set (self->edit, EL_GETCFN, s_read_character);
    el_wset (self->edit, EL_ADDFN, L"complete", L"Complete a word", s_complete);
    el_set (self->edit, EL_BIND, "^I", "complete", NULL);
    el_set (self->edit, EL_BIND, "^R", "em-inc-search-prev", NULL);
    el_set (self->edit, EL_BIND, "^W", "ed-delete-prev-word", NULL);
    el_set (self->edit, EL_BIND, "\\e[3~", "ed-delete-next-char", NULL);
    el_source (self->edit, NULL);
    sigaction (SIGINT, &(struct sigaction){.sa_handler = s_on_interrupt}, NULL);
    return self;
}

void line_editor_destroy (line_editor_t **self_p)
{
    line_editor_t *self = *self_p;
    if (!self)
        return;
    el_end (self->edit);
    history_end (self->history);
    free (self->history_path);
    free (self);
    *self_p = NULL;
}

char *line_editor_read (line_editor_t *self)
{
    int size;
    el_resize (self->edit);
    const char *typed = el_gets (self->edit, &size);
    if (!typed || self->interrupted) {
        putchar ('\n');
        return self->interrupted ? memory_string ("") : NULL;
    }
    char *line = memory_text (typed, strcspn (typed, "\n"));
    HistEvent event;
    if (*line)
        history (self->history, &event, H_ENTER, line);
    if (*line && self->history_path) /* libedit gives the file mode 0600 */
        history (self->history, &event, H_SAVE, self->history_path);
    return line;
}

#else

struct line_editor {
    char *line;
    size_t room;
};

line_editor_t *line_editor_new (line_editor_complete_t *complete, line_editor_hint_t *hint)
{
    (void) complete;
    (void) hint;
    return memory_new (1, sizeof (line_editor_t));
}

void line_editor_destroy (line_editor_t **self_p)
{
    if (*self_p)
        free ((*self_p)->line);
    free (*self_p);
    *self_p = NULL;
}

char *line_editor_read (line_editor_t *self)
{
    fputs (PROMPT, stdout);
    fflush (stdout);
    return getline (&self->line, &self->room, stdin) > 0 ? memory_string (self->line) : NULL;
}

#endif
