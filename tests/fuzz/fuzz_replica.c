/*  fuzz_replica.c - fuzzes the replica with arbitrary events (stage.h). */
#include "stage.h"

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    return stage_run (&replica_role, data, size);
}
