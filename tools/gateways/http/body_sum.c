/*  body_sum.c - see body_sum.h. */
#include "body_sum.h"

#include <openssl/evp.h>
#include <sodium.h>
#include <stdlib.h>
#include <strings.h>

#include "tools/common/print.h"

static const struct {
    const char *label;
    const EVP_MD *(*find) (void);
} s_algorithms[] = {
    {"md5=", EVP_md5}, {"sha=", EVP_sha1}, {"sha-256=", EVP_sha256}, {"sha-512=", EVP_sha512}};

/*  `text` begins with base64, perhaps between colons. Some clients send hexadecimal digits. */
static bool s_matches (const EVP_MD *algorithm, const char *text, bytes_t body)
{
    unsigned char sum[EVP_MAX_MD_SIZE];
    char coded[2 * EVP_MAX_MD_SIZE + 1];
    unsigned size = 0;
    if (!EVP_Digest (body.data, body.size, sum, &size, algorithm, NULL))
        return false;
    text += *text == ':';
    size_t given = strcspn (text, "=:;, \t");
    if (given == 2 * (size_t) size)
        return !strncasecmp (text, sodium_bin2hex (coded, sizeof coded, sum, size), given);
    sodium_bin2base64 (coded, sizeof coded, sum, size, sodium_base64_VARIANT_ORIGINAL_NO_PADDING);
    return bytes_equal (bytes_view (text, given), bytes_text (coded));
}

/*  Only the first checksum of each algorithm is verified, so a long header costs no more time. */
static bool s_list_matches (const char *list, bytes_t body)
{
    bool known = false;
    for (size_t i = 0; i < sizeof s_algorithms / sizeof *s_algorithms; i++) {
        const char *label = s_algorithms[i].label, *at = strcasestr (list, label);
        while (at && at > list && !strchr (", \t", at[-1]))
            at = strcasestr (at + 1, label);
        if (at && !s_matches (s_algorithms[i].find (), at + strlen (label), body))
            return false;
        known = known || at;
    }
    return known;
}

void body_sum_verify (input_t *input, bytes_t body)
{
    static const char *const names[] = {"Content-MD5", "Content-Digest", "Repr-Digest", "Digest"};
    for (size_t i = 0; input->count > 0 && i < sizeof names / sizeof *names; i++) {
        const char *text = input_text (input, names[i]);
        if (!text || (i == 0 ? s_matches (EVP_md5 (), text, body) : s_list_matches (text, body)))
            continue;
        char *sentence = print_format ("%s does not match the body; send its %s in base64",
                                       names[i], i == 0 ? "MD5" : "sha-256, sha-512, sha or md5");
        input_refuse (input, sentence);
        free (sentence);
    }
}
