/*  test_counter_ticket.c - tickets as clients carry them: whole, damaged, and of another key. */
#include <criterion/criterion.h>

#include "core/key/counter_ticket.h"

#define KEY_HASH 0x1234567890abcdefu

static bytes_t s_sealed (void)
{
    ticket_t ticket = {.key_hash = KEY_HASH,
                       .node = UINT64_MAX,
                       .nonce = UINT64_MAX - 1,
                       .actor = UINT64_MAX - 2,
                       .number = UINT64_MAX - 3};
    return counter_ticket_seal (&ticket);
}

Test (counter_ticket, comes_back_as_it_was)
{
    bytes_t bytes = s_sealed ();
    ticket_t ticket;
    cr_assert_eq (counter_ticket_open (bytes, KEY_HASH, &ticket), 0);
    cr_assert_eq (ticket.node, UINT64_MAX);
    cr_assert_eq (ticket.nonce, UINT64_MAX - 1);
    cr_assert_eq (ticket.actor, UINT64_MAX - 2);
    cr_assert_eq (ticket.number, UINT64_MAX - 3);
    cr_assert_eq (counter_ticket_open (bytes, KEY_HASH + 1, &ticket), -1);
    bytes_clear (&bytes);
}

Test (counter_ticket, is_refused_when_damaged)
{
    bytes_t bytes = s_sealed ();
    ticket_t ticket;
    for (size_t size = 0; size < bytes.size; size++)
        cr_assert_eq (counter_ticket_open (bytes_view (bytes.data, size), KEY_HASH, &ticket), -1);
    for (size_t bit = 0; bit < bytes.size * 8; bit++) {
        bytes.data[bit / 8] ^= (uint8_t) (1u << bit % 8);
        cr_assert_eq (counter_ticket_open (bytes, KEY_HASH, &ticket), -1, "bit %zu", bit);
        bytes.data[bit / 8] ^= (uint8_t) (1u << bit % 8);
    }
    bytes_clear (&bytes);
}
