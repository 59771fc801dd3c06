/*  tasks.h - the tasks that a load runs on each record. */
#ifndef CARTWHEEL_TOUR_TASKS_H
#define CARTWHEEL_TOUR_TASKS_H

#include "load.h"

/*  Writes the record with w = 2. The first error ends the load: the surviving nodes must be
 *  enough. */
load_task_t tasks_write;
/*  Reads the record back at r = 2 and compares every byte. */
load_task_t tasks_read;
/*  Compares the digests of the record's three replicas. If they differ, a read of all replicas
 *  repairs them, and the comparison repeats until they agree. */
load_task_t tasks_compare;

#endif
