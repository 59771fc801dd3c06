##  Makefile.inc - the installed programs under seeded faults; README.md has the variables

EXTRA_DIST += \
	%D%/README.md \
	%D%/backup.py \
	%D%/burst.py \
	%D%/checker.py \
	%D%/claims.py \
	%D%/clients.py \
	%D%/faults.py \
	%D%/history.py \
	%D%/libraries.py \
	%D%/machine_faults.py \
	%D%/main.py \
	%D%/one_clock.py \
	%D%/one_key.py \
	%D%/one_order.py \
	%D%/one_redis.py \
	%D%/one_round.py \
	%D%/one_server.py \
	%D%/outages.py \
	%D%/overload.py \
	%D%/plan.py \
	%D%/rig.py \
	%D%/run \
	%D%/sale.py \
	%D%/short_lived.py \
	%D%/turns.py \
	%D%/users.py \
	%D%/visitors.py \
	%D%/wrong_folders.py

torture_command = MAKE='$(MAKE)' BINDIR='$(bindir)' LIBDIR='$(libdir)' $(watch) $(SHELL_FOR_TESTS) $(srcdir)/%D%/run
soak.torture = TORTURE_SECONDS="$${TORTURE_SECONDS:-$(SOAK_SECONDS)}" TORTURE_SEED="$${TORTURE_SEED:-random}" $(torture_command)
soak.torture.needs = all tests/client/caller$(EXEEXT) tests/durability/faildisk.so tests/bench/clock_shift.so \
	tests/bench/slow.so

torture: $(soak.torture.needs)
	@$(torture_command)
.PHONY: torture
