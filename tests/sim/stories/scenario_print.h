/*  scenario_print.h - a plan as one line. */
#ifndef CARTWHEEL_SIM_SCENARIO_PRINT_H
#define CARTWHEEL_SIM_SCENARIO_PRINT_H

#include "simulator/scenario.h"

void scenario_print (const scenario_t *self);

#endif
