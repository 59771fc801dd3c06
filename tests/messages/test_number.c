/*  test_number.c - a value plus its counter. */
#include <criterion/criterion.h>

#include "messages/number.h"

Test (number, adds_exactly_or_leaves_the_value)
{
    static const struct {
        const char *value;
        int64_t count;
        const char *sum;
    } cases[] = {
        {"1000", 234, "1234"},
        {"-5", 5, "0"},
        {"9223372036854775806", 2, "9223372036854775807"},
        {"-9223372036854775808", 1, "-9223372036854775807"},
        {"-9223372036854775807.5", -2, "-9223372036854775808"},
        {"1000.1", 3, "1003.1"},
        {"0.25", -1, "-0.75"},
        {"-0.25", 1, "0.75"},
        {"-1.50", 1, "-0.5"},
        {"2.0", 1, "3"},
        {"2.0", 0, "2.0"},
        {"-9223372036854775806.00000000000000001", -1, "-9223372036854775807.00000000000000001"},
    };
    static const char *const texts[] = {"",
                                        "-",
                                        "-0",
                                        "01",
                                        "+1",
                                        " 1",
                                        "1 ",
                                        "1.",
                                        ".5",
                                        "1e3",
                                        "1.2.3",
                                        "1.-2",
                                        "1x",
                                        "x1",
                                        "inf",
                                        "00.5",
                                        "9223372036854775808",
                                        "0.000000000000000001"};
    uint8_t room[NUMBER_TEXT_BYTES];
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        bytes_t sum = number_add (bytes_text (cases[i].value), cases[i].count, room);
        cr_expect (bytes_equal (sum, bytes_text (cases[i].sum)), "%s gives %.*s", cases[i].value,
                   (int) sum.size, (const char *) sum.data);
    }
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        cr_expect (bytes_equal (number_add (bytes_text (texts[i]), 1, room), bytes_text (texts[i])),
                   "%s", texts[i]);
}
