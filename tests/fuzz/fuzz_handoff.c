/*  fuzz_handoff.c - fuzzes the handoff with arbitrary events (stage.h). */
#include "stage.h"

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    return stage_run (&handoff_role, data, size);
}
