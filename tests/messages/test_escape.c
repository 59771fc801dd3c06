/*  test_escape.c - text that neither a terminal nor a shell obeys. */
#include <criterion/criterion.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "messages/escape.h"

Test (escape, only_escape_lines_keeps_newlines)
{
    char out[32];
    bytes_t text = bytes_text ("é\n\xc2\x85");
    cr_assert_str_eq (escape_text (text, out, sizeof out), "é\\x0a\\xc2\\x85");
    cr_assert_str_eq (escape_lines (text, out, sizeof out), "é\n\\xc2\\x85");
}

Test (escape, a_text_is_cut_between_characters)
{
    static const char *const wanted[] = {"", "", "é", "é", "é", "é", "é\\x1b"};
    for (size_t i = 0; i < sizeof wanted / sizeof *wanted; i++) {
        char out[8];
        cr_assert_str_eq (escape_text (bytes_text ("é\x1b"), out, i + 1), wanted[i]);
    }
}

Test (escape, a_shell_reads_a_word_back_as_it_was)
{
    char text[256], word[ESCAPE_WORD_BYTES (sizeof text)], script[sizeof word + 32];
    for (size_t i = 0; i < sizeof text; i++)
        text[i] = (char) (i + 1); /* each byte, and the NUL last */
    escape_word (bytes_text (text), word, sizeof word);
    cr_assert (bytes_printable (bytes_text (word)));
    snprintf (script, sizeof script, "test %s = \"$0\"", word);
    pid_t shell;
    int status;
    char *words[] = {"bash", "-c", script, text, NULL};
    cr_assert_eq (posix_spawnp (&shell, "bash", NULL, NULL, words, environ), 0);
    cr_assert_eq (waitpid (shell, &status, 0), shell);
    cr_assert_eq (status, 0, "%s", script);
}

Test (escape, the_longest_word_fits)
{
    char word[ESCAPE_WORD_BYTES (2)];
    cr_assert_eq (strlen (escape_word (bytes_text ("\x01\xff"), word, sizeof word)),
                  sizeof word - 1);
}
