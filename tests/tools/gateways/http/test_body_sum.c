/*  test_body_sum.c - checksum headers. The body and its SHA-256 are the example of RFC 9530. */
#include "tests/tools/cases.h"
#include "tools/gateways/http/body_sum.h"

#define BODY "{\"hello\": \"world\"}\n"
#define SHA256 "RK/0qy18MlBSVnWgjwz6lZEWjP/lF5HF9bvEF8FabDg="
#define SHA1 "yyTATouGJ50S3R4iWotz3qq6P9Y="
#define MD5 "UFIauregE76D7gDe0/n0JA=="
#define MD5_HEX "50521ABAB7A013BE83EE00DED3F9F424"

Test (body_sum, refuses_unless_a_known_checksum_matches)
{
    static const struct {
        const char *name, *text;
        bool passes;
    } cases[] = {
        {"Content-MD5", MD5, true},
        {"Content-MD5", MD5_HEX, true},
        {"Content-MD5", SHA1, false},
        {"Content-MD5", "", false},
        {"Content-Digest", "sha-256=:" SHA256 ":", true},
        {"Repr-Digest", "crc32c=:AAAA:, sha-256=:" SHA256 ":", true},
        {"Repr-Digest", "sha-512=:" SHA256 ":", false},
        {"Content-Digest", "sha-256=:RK/0:", false},
        {"Content-Digest", "crc32c=:AAAA:", false},
        {"Digest", "SHA=" SHA1 ",MD5=" MD5, true},
        {"Digest", "SHA=" SHA1 ",MD5=" SHA1, false},
        {"Digest", "id-sha-256=" SHA256, false},
    };
    EACH_ROW (row, cases) {
        input_t input = {.on = ON_PUT};
        input_take_header (&input, row->name, row->text);
        body_sum_verify (&input, bytes_text (BODY));
        cr_expect_eq (!input.refusal, row->passes, "%s: %s", row->name, row->text);
        input_clear (&input);
    }
}
