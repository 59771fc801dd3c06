##  Makefile.inc - ShellCheck, ESLint and mypy

EXTRA_DIST += \
	%D%/eslint.config.js \
	%D%/package-lock.json \
	%D%/package.json \
	%D%/run

lint:
	@$(SHELL_FOR_TESTS) $(srcdir)/%D%/run
.PHONY: lint
