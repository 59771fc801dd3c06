/*  test_script_cache.c - scripts are found by their SHA-1, and the longest unused one goes first. */
#include "tests/tools/cases.h"
#include "tools/gateways/redis/lua/script_cache.h"

static script_cache_t s_cache;

static bytes_t s_source (unsigned number)
{
    static char text[32];
    snprintf (text, sizeof text, "return %u", number);
    return bytes_text (text);
}

static bool s_has (unsigned number)
{
    script_digest_t digest = script_cache_digest (s_source (number));
    const cached_script_t *script = script_cache_find (&s_cache, bytes_text (digest.text));
    return script && bytes_equal (script->source, s_source (number));
}

Test (script_cache, drops_the_longest_unused)
{
    for (unsigned i = 0; i < LIMIT_SCRIPTS_COUNT; i++)
        script_cache_add (&s_cache, s_source (i));
    cr_expect (s_has (0));
    script_cache_add (&s_cache, s_source (LIMIT_SCRIPTS_COUNT));
    cr_expect (s_has (0) && !s_has (1) && s_has (2) && s_has (LIMIT_SCRIPTS_COUNT));
    script_cache_clear (&s_cache);
    cr_expect (!s_has (0));
}

Test (script_cache, takes_a_digest_in_either_case)
{
    script_cache_add (&s_cache, bytes_text ("abc")); /* the example of FIPS 180 */
    cr_expect (
        script_cache_find (&s_cache, bytes_text ("A9993E364706816ABA3E25717850c26c9cd0d89d")));
    cr_expect_null (script_cache_find (&s_cache, bytes_text ("a9993e36")));
    script_cache_clear (&s_cache);
}
