/*  screen.c - see screen.h. It uses only escape sequences that all common terminals support. */
#include "screen.h"

#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "messages/minmax.h"
#include "tools/cli/interrupt.h"
#include "messages/utf8.h"

#define BEGIN "\x1b[?1049h\x1b[?25l" /* alternate screen, hidden cursor */
#define END "\x1b[?25h\x1b[?1049l"
#define HOME "\x1b[H"
#define REST_OF_LINE "\x1b[K"
#define REST_OF_PAGE "\x1b[J"
#define REVERSE "\x1b[7m"
#define RED "\x1b[31m"
#define PLAIN "\x1b[0m"

int screen_open (screen_t *self)
{
    if (!isatty (STDOUT_FILENO) || tcgetattr (STDIN_FILENO, &self->before) != 0)
        return -1;
    struct termios raw = self->before;
    raw.c_lflag &= ~(tcflag_t) (ICANON | ECHO);
    raw.c_cc[VSUSP] = _POSIX_VDISABLE; /* Ctrl-Z would leave the shell on our screen */
    tcsetattr (STDIN_FILENO, TCSANOW, &raw);
    const char *colour = getenv ("NO_COLOR");
    self->coloured = !colour || !*colour;
    self->signals = interrupt_open (SIGWINCH);
    fputs (BEGIN, stdout);
    return 0;
}

void screen_close (screen_t *self)
{
    fputs (END, stdout);
    fflush (stdout);
    tcsetattr (STDIN_FILENO, TCSANOW, &self->before);
    close (self->signals);
}

void screen_draw (const screen_t *self, const char *text, unsigned title, unsigned period,
                  uint64_t bad)
{
    struct winsize size;
    if (ioctl (STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || !size.ws_row || !size.ws_col)
        size = (struct winsize){.ws_row = 24, .ws_col = 80};
    fputs (HOME, stdout);
    for (unsigned line = 0; *text && line < size.ws_row; line++) {
        int length = (int) strcspn (text, "\n");
        int max = (int) (utf8_skip (text, size.ws_col) - text);
        unsigned row = line < title ? UINT_MAX : (line - title) % period;
        bool red = row < 64 && (bad >> row & 1) != 0;
        const char *style = row == 0 ? REVERSE : red && self->coloured ? RED : "";
        /* No newline on the last row, which would scroll the page. Erasing after a full line would
         * take its last character. */
        printf ("%s" REST_OF_LINE "%s%.*s" PLAIN, line ? "\r\n" : "", style, MIN_OF (length, max),
                text);
        text += length + (text[length] == '\n');
    }
    fputs (REST_OF_PAGE, stdout);
    fflush (stdout);
}

int screen_wait (const screen_t *self, int wait_ms)
{
    struct pollfd polled[] = {{.fd = STDIN_FILENO, .events = POLLIN},
                              {.fd = self->signals, .events = POLLIN}};
    if (poll (polled, 2, wait_ms) <= 0)
        return SCREEN_NOTHING;
    if (polled[1].revents)
        return interrupt_take (self->signals) == SIGWINCH ? SCREEN_SIZED : SCREEN_ENDED;
    unsigned char key;
    return read (STDIN_FILENO, &key, 1) == 1 ? key : SCREEN_ENDED;
}
