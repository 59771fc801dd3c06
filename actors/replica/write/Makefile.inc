##  Makefile.inc - mints, merges and votes

libcore_a_SOURCES += \
	%D%/acceptor.c %D%/acceptor.h \
	%D%/additions.c %D%/additions.h \
	%D%/dual_writes.c %D%/dual_writes.h \
	%D%/key_limits.c %D%/key_limits.h \
	%D%/merge_handler.c %D%/merge_handler.h \
	%D%/merging.c %D%/merging.h \
	%D%/mint_handler.c %D%/mint_handler.h \
	%D%/minter.c %D%/minter.h \
	%D%/minting.c %D%/minting.h \
	%D%/own_context.c %D%/own_context.h \
	%D%/patch_exchange.c %D%/patch_exchange.h \
	%D%/relay.c %D%/relay.h \
	%D%/tickets.c %D%/tickets.h \
	%D%/writes.c %D%/writes.h
