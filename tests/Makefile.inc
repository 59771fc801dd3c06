##  Makefile.inc - how tests are built and run; each folder names its own

EXTRA_DIST += %D%/plain \
	%D%/README.md \
	%D%/fake_names.h \
	%D%/known-failures \
	%D%/list \
	%D%/loopback.h \
	%D%/lsan.supp \
	%D%/one \
	%D%/quick \
	%D%/run \
	%D%/tsan.supp \
	%D%/watch
list_tests = $(SHELL_FOR_TESTS) $(srcdir)/%D%/list
EXTRA_DIST += $(shell $(list_tests))

check_PROGRAMS = $(test_programs)
if HAVE_CRITERION
check_PROGRAMS += $(unit_tests)
endif
# The programs that tests with real nodes start, without the unit tests.
test-programs: $(test_programs) $(check_DATA)
check_LIBRARIES = libfailure_limit.a
libfailure_limit_a_SOURCES = %D%/failure_limit.c %D%/failure_limit.h
criterion_libraries = libfailure_limit.a $(CRITERION_LIBS)
LDADD = libclient.a $(node_libraries) $(SODIUM_LIBS) $(JANSSON_LIBS) $(criterion_libraries)
# Links a library that is preloaded under a program which was not instrumented, in whatever build:
# so neither libtool nor our flags.
preloaded = $(AM_V_CCLD)$(CC) $(DIALECT) -I$(top_srcdir) -D_GNU_SOURCE -O1 -g $(WARNINGS) -shared -fPIC -o $@

TESTS = $(unit_tests) %D%/core/symbols.sh %D%/runner/test_count.sh %D%/runner/test_short.sh %D%/sim/exemptions.sh
TEST_EXTENSIONS = .sh
# Cancels make's own rule, which would put a copy of broken.sh in the place of the folder broken/.
%: %.sh
LOG_COMPILER = $(SHELL_FOR_TESTS) $(srcdir)/%D%/watch
SH_LOG_COMPILER = $(SHELL_FOR_TESTS)
SHELL_FOR_TESTS = bash
# The tests' environment: CARTWHEEL is the node's program, all programs are in CARTWHEEL_BUILD, and
# data files are in CARTWHEEL_SOURCE.
AM_TESTS_ENVIRONMENT = \
	CARTWHEEL_BUILD='$(abs_builddir)'; export CARTWHEEL_BUILD; \
	CARTWHEEL_SOURCE='$(abs_srcdir)'; export CARTWHEEL_SOURCE; \
	CARTWHEEL='$(abs_builddir)/cartwheeld'; export CARTWHEEL; \
	PYTHON3='$(PYTHON3)'; export PYTHON3;

# The same for commands of the makefile that start tests. A sanitizer wants to come first, before
# anything that is preloaded.
if !INSTRUMENTED
POWERCUT_LIB = $(abs_builddir)/%D%/durability/powercut.so
FAILDISK_LIB = $(abs_builddir)/%D%/durability/faildisk.so
endif
environment = CARTWHEEL_BUILD='$(abs_builddir)' CARTWHEEL_SOURCE='$(abs_srcdir)' CARTWHEEL='$(abs_builddir)/cartwheeld' \
	POWERCUT_LIB='$(POWERCUT_LIB)' FAILDISK_LIB='$(FAILDISK_LIB)' PYTHON3='$(PYTHON3)' \
	PYTHONPATH='$(abs_srcdir)/%D%/cluster/lib:$(abs_srcdir)/client/python'
watch = $(environment) WATCH_SECONDS=86400 $(SHELL_FOR_TESTS) $(srcdir)/%D%/watch

# With optimisation, Criterion's macros take six times as long to compile. All other files have the
# flags of `configure`, whichever target builds them.
unit_objects = $(unit_tests:unit=test_%.o)
$(unit_objects): override CFLAGS += -O0

# `make test OF=core/ring` runs the tests of tests/core/test_ring.c.
test: need-criterion
	@$(environment) MAKE='$(MAKE)' $(SHELL_FOR_TESTS) $(srcdir)/%D%/one $(OF)

# `make TARGET OF=NAME` runs a row of a table. The variable TARGET.NAME has the row's command, and
# TARGET.NAME.needs what is built first; the default of that is `all`. Each folder defines its own
# rows. These functions take the target, and its row without OF.
row_name = $(1).$(subst -,_,$(or $(OF),$(2)))
row_names = $(subst _,-,$(sort $(patsubst $(1).%,%,$(filter-out %.needs,$(filter $(1).%,$(.VARIABLES))))))
row_needs = $(if $(value $(row_name)),$(if $(filter $(row_name).needs,$(.VARIABLES)),$($(row_name).needs),all))
row = $(or $($(row_name)),$(error make $(1) has no OF='$(OF)'; it has: $(row_names)))

# Tests that need more packages or more time than `make check`.
suite: $(call row_needs,suite,)
	@$(call row,suite,)

# Searches with new seeds, each for SOAK_SECONDS.
SOAK_SECONDS = 3600
soak: $(call row_needs,soak,all)
	@$(call row,soak,all)

# Deliberate mistakes, which the tests must catch.
broken: $(call row_needs,broken,sim)
	@$(call row,broken,sim)

# The tests in Python and JavaScript that need no node.
suite.scripts = $(environment) $(SHELL_FOR_TESTS) $(srcdir)/%D%/one $$($(list_tests) plain)
suite.scripts.needs =

# The checks of what has changed: since the commit SINCE, or in FILES.
quick:
	@$(environment) MAKE='$(MAKE)' CLANG_FORMAT='$(CLANG_FORMAT)' FILES='$(FILES)' SINCE='$(SINCE)' \
	    $(SHELL_FOR_TESTS) $(srcdir)/%D%/quick

need-criterion:
if !HAVE_CRITERION
	@echo 'make check needs Criterion, which configure did not find; on Debian: apt-get install libcriterion-dev,' >&2
	@echo 'then run configure again.' >&2
	@exit 1
endif
check-am: need-criterion
.PHONY: broken need-criterion quick soak suite test test-programs

include %D%/actors/antientropy/Makefile.inc
include %D%/actors/coordinator/Makefile.inc
include %D%/actors/gossip/Makefile.inc
include %D%/actors/handoff/Makefile.inc
include %D%/actors/replica/Makefile.inc
include %D%/actors/runtime/Makefile.inc
include %D%/bench/Makefile.inc
include %D%/client/Makefile.inc
include %D%/cluster/Makefile.inc
include %D%/containers/Makefile.inc
include %D%/core/Makefile.inc
include %D%/docs/Makefile.inc
include %D%/durability/Makefile.inc
include %D%/formats/Makefile.inc
include %D%/frameworks/Makefile.inc
include %D%/fuzz/Makefile.inc
include %D%/install/Makefile.inc
include %D%/lint/Makefile.inc
include %D%/messages/Makefile.inc
include %D%/model/Makefile.inc
include %D%/releases/Makefile.inc
include %D%/runner/Makefile.inc
include %D%/sim/Makefile.inc
include %D%/simulator/Makefile.inc
include %D%/store/Makefile.inc
include %D%/tidy/Makefile.inc
include %D%/tools/Makefile.inc
include %D%/torture/Makefile.inc
include %D%/types/Makefile.inc
