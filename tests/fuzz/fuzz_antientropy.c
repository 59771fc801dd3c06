/*  fuzz_antientropy.c - fuzzes the anti-entropy role with arbitrary events (stage.h). */
#include "stage.h"

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    return stage_run (&antientropy_role, data, size);
}
