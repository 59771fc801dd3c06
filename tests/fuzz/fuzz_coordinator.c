/*  fuzz_coordinator.c - fuzzes the coordinator with arbitrary events (stage.h). */
#include "stage.h"

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    return stage_run (&coordinator_role, data, size);
}
