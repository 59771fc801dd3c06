/*  test_checksum.c - the faster checksum against that of Berkeley DB. */
#include <criterion/criterion.h>
#include <dlfcn.h>
#include <string.h>

#include "store/bdb/pages/checksum.h"

constexpr uint64_t PAGE_BYTES_MAX = 65'536;

typedef typeof (checksum_bytes) checksum_fn;

static checksum_fn *s_find (void *where)
{
    checksum_fn *function;
    void *address = dlsym (where, CHECKSUM_SYMBOL);
    cr_assert_not_null (address);
    memcpy (&function, &address, sizeof function);
    return function;
}

static void s_compare (const uint8_t *data)
{
    checksum_fn *original = s_find (RTLD_NEXT);
    cr_assert (original != checksum_bytes);
    unsigned wrong = 0;
    for (uint32_t size = 0; size <= PAGE_BYTES_MAX; size = size < 512 ? size + 1 : size * 2)
        for (size_t offset = 0; offset < 8; offset++)
            wrong +=
                checksum_bytes (NULL, data + offset, size) != original (NULL, data + offset, size);
    cr_assert_eq (wrong, 0);
}

Test (checksum, each_size_and_alignment_gives_the_result_of_berkeley_db)
{
    static uint8_t data[PAGE_BYTES_MAX + 8];
    for (uint32_t i = 0; i < sizeof data; i++)
        data[i] = (uint8_t) (i * i * 2654435761u >> 24);
    s_compare (data);
    s_compare (memset (data, 0xff, sizeof data));
}

Test (checksum, the_dynamic_linker_prefers_this_function)
{
    cr_assert (s_find (RTLD_DEFAULT) == checksum_bytes);
}
