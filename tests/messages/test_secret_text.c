/*  test_secret_text.c - which texts have a secret or a token, and what is left of them. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "messages/secret_text.h"

#define KEY "0123456789-abcdefghijklmnopqrstuvwxyz_ABCDE"

Test (secret_text, keys_are_found_and_hidden)
{
    static const struct {
        const char *text, *left;
        bool found;
    } rows[] = {
        {"", "", false},
        {"cwu1_", "cwu1_", false},
        {"cws1_old.txt", "cws1_old.txt", false},
        {"cwx1_" KEY, "cwx1_" KEY, false},
        {"`cwu1_01234567`", "`cwu1_...`", false},
        {"cws1_" KEY, "cws1_...", true},
        {"/etc/cwu1_" KEY KEY ": cws1_" KEY "\n", "/etc/cwu1_...: cws1_...\n", true},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char text[256];
        snprintf (text, sizeof text, "%s", rows[i].text);
        cr_expect_eq (secret_text_is_in (bytes_text (text)), rows[i].found, "%s", text);
        cr_expect_str_eq (secret_text_hide (text), rows[i].left);
    }
}
