/*  interrupt.h - SIGINT and SIGTERM as a descriptor, for commands that clean up after Ctrl-C. */
#ifndef CARTWHEEL_INTERRUPT_H
#define CARTWHEEL_INTERRUPT_H

/*  Blocks the two signals, and `more` unless it is 0. Returns a descriptor that becomes readable
 *  when one arrives. The caller closes it. */
int interrupt_open (int more);
/*  Works like interrupt_open, and also ignores SIGHUP and SIGPIPE. */
int interrupt_open_for_server (void);
/*  Returns a pending signal, or 0. Does not wait. */
int interrupt_take (int signals);

#endif
