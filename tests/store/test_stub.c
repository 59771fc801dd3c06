/*  test_stub.c - which values get cells, and the bytes of a stub's tag. */
#include <criterion/criterion.h>

#include "store/bdb/pages/leaf.h"
#include "store/record.h"
#include "store/bdb/trees/stub.h"

static stub_t s_plan (size_t page_bytes, uint32_t number, size_t value_bytes, stub_t former)
{
    uint8_t key[20] = {0};
    bytes_write_number (key, number, 4);
    return stub_plan (page_bytes, bytes_view (key, sizeof key), value_bytes, &former);
}

/*  Of 100 keys, those whose value gets cells. */
static unsigned s_percent (size_t page_bytes, size_t value_bytes)
{
    unsigned count = 0;
    for (uint32_t i = 0; i < 100; i++)
        count += s_plan (page_bytes, i, value_bytes, (stub_t){0}).count > 0;
    return count;
}

Test (stub, only_values_that_gain_get_cells)
{
    cr_assert_eq (s_percent (4096, 0), 0);
    cr_assert_eq (s_percent (4096, 500), 0);
    cr_assert (s_percent (4096, 660) > 25 && s_percent (4096, 660) < 75);
    cr_assert_eq (s_percent (4096, 950), 0, "four fill a leaf");
    cr_assert_eq (s_percent (4096, 1007), 100);
    cr_assert_eq (s_percent (4096, 2048), 100);
    cr_assert_eq (s_percent (4096, 2049), 0);
    cr_assert_eq (s_percent (8192, 1100), 0);
    cr_assert_eq (s_percent (8192, 3000), 100);
}

Test (stub, a_value_keeps_its_cells_until_others_save_much)
{
    stub_t former = s_plan (4096, 0, 1400, (stub_t){0});
    cr_assert (former.count == 2 && former.per_slab == 6);
    cr_assert_eq (s_plan (4096, 0, 1520, (stub_t){0}).per_slab, 5);
    cr_assert_eq (s_plan (4096, 0, 1520, former).per_slab, 6);
    cr_assert_eq (s_plan (4096, 0, 1700, former).per_slab, 5);
    cr_assert_eq (s_plan (4096, 0, 1010, former).count, 1);
    cr_assert_eq (s_plan (4096, 0, 100, former).count, 0);
}

Test (stub, a_whole_value_keeps_its_place_in_the_leaf)
{
    unsigned grown = 0, shrunk = 0;
    for (uint32_t i = 0; i < 100; i++) {
        cr_assert_eq (s_plan (4096, i, 660, (stub_t){.value_bytes = 648}).count, 0);
        cr_assert_eq (s_plan (4096, i, 1010, (stub_t){.value_bytes = 1000}).count, 1);
        grown += s_plan (4096, i, 660, (stub_t){.value_bytes = 100}).count;
        shrunk += s_plan (4096, i, 660, (stub_t){.value_bytes = 1024}).count;
    }
    cr_assert (grown == s_percent (4096, 660) && shrunk == grown);
}

Test (stub, a_value_stretches_until_its_entry_would_overflow)
{
    const stub_t whole = {.value_bytes = 500}, one = {1, 5, 800, {0}}, two = {2, 5, 1600, {0}};
    stub_t plan;
    cr_assert (stub_stretch (4096, 1006, &whole, &plan) && plan.count == 0);
    cr_assert_not (stub_stretch (4096, 1007, &whole, &plan));
    cr_assert (stub_stretch (4096, 1785, &one, &plan) && plan.count == 1 && plan.per_slab == 5);
    cr_assert_eq (stub_tag_bytes (&plan) + stub_head_bytes (&plan, 4096), 1006);
    cr_assert_not (stub_stretch (4096, 1786, &one, &plan));
    cr_assert_not (stub_stretch (4096, 799, &one, &plan), "a smaller value gets its own plan");
    cr_assert (stub_stretch (4096, 2048, &two, &plan) && plan.count == 2);
    cr_assert_not (stub_stretch (4096, 2049, &two, &plan));
}

Test (stub, each_plan_holds_its_value_and_nothing_overflows)
{
    unsigned wrong = 0;
    for (size_t page = 512; page <= 65536; page *= 2)
        for (size_t size = 0; size < page; size++) {
            stub_t plan = s_plan (page, (uint32_t) size, size, (stub_t){0});
            if (plan.count == 0)
                continue;
            size_t head = stub_head_bytes (&plan, page);
            size_t cell = slabs_cell_bytes (page, plan.per_slab);
            wrong += head < RECORD_HEADER_BYTES || head >= size || head + plan.count * cell < size;
            wrong += leaf_overflows (page, cell) || size > UINT16_MAX;
            wrong += leaf_overflows (page, stub_tag_bytes (&plan) + head);
        }
    cr_assert_eq (wrong, 0);
}

Test (stub, cells_have_the_documented_sizes)
{
    const size_t sizes[] = {989, 789, 653, 557, 485};
    for (unsigned per_slab = SLABS_CELLS_MIN; per_slab <= SLABS_CELLS_MAX; per_slab++)
        cr_assert_eq (slabs_cell_bytes (4096, per_slab), sizes[per_slab - SLABS_CELLS_MIN]);
}

Test (stub, a_tag_has_the_documented_bytes)
{
    uint8_t data[STUB_TAG_BYTES_MAX];
    const stub_t stub = {2, 5, 1591, {0x104, 0xab0000000200}};
    stub_encode (&stub, data);
    cr_assert_arr_eq (data, "\xbc\x52\x06\x37\0\0\0\0\x01\x04\xab\0\0\0\x02\0", sizeof data);
    stub_t read = stub_decode (bytes_view (data, sizeof data));
    cr_assert (read.count == 2 && read.per_slab == 5 && read.value_bytes == 1591);
    cr_assert_arr_eq (read.cells, stub.cells, sizeof stub.cells);
    for (size_t size = 0; size < sizeof data; size++)
        cr_assert_eq (stub_decode (bytes_view (data, size)).count, 0);
    const uint8_t shapes[] = {0x01, 0x12, 0x31, 0x50, 0x53, 0x91};
    for (size_t i = 0; i < sizeof shapes; i++) {
        data[1] = shapes[i];
        cr_assert_eq (stub_decode (bytes_view (data, sizeof data)).count, 0);
    }
}
