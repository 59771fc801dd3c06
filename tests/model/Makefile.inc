##  Makefile.inc - the model of conditional writes, which Spin checks

EXTRA_DIST += \
	%D%/README.md \
	%D%/owner.pml \
	%D%/paxos.pml \
	%D%/run \
	%D%/searches \
	%D%/state.pml

suite.model = $(SHELL_FOR_TESTS) $(srcdir)/%D%/run
suite.model.needs =
