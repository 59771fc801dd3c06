/*  cart_demo.h - the shopping cart of Dynamo's section 4.4, as an application would write it. */
#ifndef CARTWHEEL_CART_DEMO_H
#define CARTWHEEL_CART_DEMO_H

/*  A phone and a laptop add to one cart concurrently, through different nodes. Both additions
 *  survive, and the merge unites them. A delete of an older version leaves the newer one. Returns 0
 *  if all that holds, or prints the error and returns -1. */
int cart_demo_run (const char *phone_endpoint, const char *laptop_endpoint);

#endif
