##  Makefile.inc - the packages on a bare system

EXTRA_DIST += %D%/common %D%/core_only %D%/run %D%/steps %D%/two_commands

# README's two commands, as a user with sudo.
two_commands = $(SHELL_FOR_TESTS) $(srcdir)/%D%/two_commands
suite.two_commands = $(two_commands) trixie && $(two_commands) sid ubuntu
suite.two_commands.needs =

# The packages, and then the above. RELEASE=13 or RELEASE=trixie tests only the packages, on
# another Debian than this machine's.
suite.install = PYTHON3='$(PYTHON3)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/run . '$(RELEASE)' \
	$(if $(RELEASE),,&& $(suite.two_commands))

# The same with the files that `make release` has left, and with no others.
suite.release = $(SHELL_FOR_TESTS) $(srcdir)/%D%/run --release release
suite.release.needs =
