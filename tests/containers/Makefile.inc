##  Makefile.inc - the chart and the image, with the programs that users run them with

EXTRA_DIST += %D%/check_chart.py %D%/programs

# A script that skips exits with 77.
or_skipped = || [ $$? -eq 77 ]
lab_programs = $(SHELL_FOR_TESTS) $(srcdir)/%D%/programs .

suite.chart = { command -v helm >/dev/null || $(lab_programs) helm; } && \
	PATH="$$PATH:$(abs_builddir)/lab/programs/bin" $(environment) $(PYTHON3) $(srcdir)/%D%/check_chart.py $(or_skipped)
suite.chart.needs =
