##  Makefile.inc - the client library, the clients in other languages, and their examples

include_HEADERS = %D%/cartwheel.h %D%/cartwheel_admin.h %D%/cartwheel_sets.h
libclient_a_SOURCES = \
	%D%/admin.c %D%/admin.h \
	%D%/answer.c %D%/answer.h \
	%D%/atomic.c \
	%D%/blocking.c %D%/blocking.h \
	%D%/call.c %D%/call.h \
	%D%/call_job.c %D%/call_job.h \
	%D%/call_report.c %D%/call_report.h \
	%D%/certificate_file.c \
	%D%/client.c %D%/client.h \
	%D%/clock.c %D%/clock.h \
	%D%/cluster.c %D%/cluster.h \
	%D%/counter.c %D%/counter.h \
	%D%/data.c %D%/data.h \
	%D%/key_pager.c %D%/key_pager.h \
	%D%/last_error.c %D%/last_error.h \
	%D%/many.c %D%/many.h \
	%D%/member_name.c %D%/member_name.h \
	%D%/mode.h \
	%D%/node_list.c %D%/node_list.h \
	%D%/process.c %D%/process.h \
	%D%/ranks.c \
	%D%/result.c \
	%D%/sets.c \
	%D%/setup.c \
	%D%/short.c %D%/short.h \
	%D%/single.c %D%/single.h \
	%D%/spread.c %D%/spread.h \
	%D%/start.c \
	%D%/update.c
EXTRA_DIST += \
	%D%/README.md \
	%D%/examples/example.h \
	%D%/node/README.md \
	%D%/node/address.js \
	%D%/node/affinity.js \
	%D%/node/arguments.js \
	%D%/node/atomic.js \
	%D%/node/call.js \
	%D%/node/clock.js \
	%D%/node/cluster.js \
	%D%/node/cluster_check.js \
	%D%/node/curve.js \
	%D%/node/discovery.js \
	%D%/node/error.js \
	%D%/node/examples/best_seller.js \
	%D%/node/examples/cart.js \
	%D%/node/examples/cart_fields.js \
	%D%/node/examples/lock.js \
	%D%/node/examples/session.js \
	%D%/node/examples/stock.js \
	%D%/node/examples/user_name.js \
	%D%/node/fields.js \
	%D%/node/health.js \
	%D%/node/index.d.ts \
	%D%/node/index.js \
	%D%/node/job.js \
	%D%/node/link.js \
	%D%/node/lock.js \
	%D%/node/nodes.js \
	%D%/node/order.js \
	%D%/node/outlier.js \
	%D%/node/package-lock.json \
	%D%/node/package.json \
	%D%/node/prepare.js \
	%D%/node/prior.js \
	%D%/node/ranks.js \
	%D%/node/reasons.js \
	%D%/node/reply.js \
	%D%/node/report.js \
	%D%/node/resolve.js \
	%D%/node/retry.js \
	%D%/node/sums.js \
	%D%/node/timeouts.js \
	%D%/node/token.js \
	%D%/node/turns.js \
	%D%/node/watch.js \
	%D%/node/zmtp.js \
	%D%/packages \
	%D%/python/README.md \
	%D%/python/backend.py \
	%D%/python/cartwheel/__init__.py \
	%D%/python/cartwheel/affinity.py \
	%D%/python/cartwheel/arguments.py \
	%D%/python/cartwheel/async_client.py \
	%D%/python/cartwheel/atomic.py \
	%D%/python/cartwheel/base.py \
	%D%/python/cartwheel/calls.py \
	%D%/python/cartwheel/client.py \
	%D%/python/cartwheel/cluster.py \
	%D%/python/cartwheel/cluster_check.py \
	%D%/python/cartwheel/diagnosis.py \
	%D%/python/cartwheel/discovery.py \
	%D%/python/cartwheel/engine.py \
	%D%/python/cartwheel/fields.py \
	%D%/python/cartwheel/health.py \
	%D%/python/cartwheel/link.py \
	%D%/python/cartwheel/lock.py \
	%D%/python/cartwheel/many.py \
	%D%/python/cartwheel/names.py \
	%D%/python/cartwheel/nodes.py \
	%D%/python/cartwheel/order.py \
	%D%/python/cartwheel/outlier.py \
	%D%/python/cartwheel/py.typed \
	%D%/python/cartwheel/ranks.py \
	%D%/python/cartwheel/reasons.py \
	%D%/python/cartwheel/reports.py \
	%D%/python/cartwheel/resolve.py \
	%D%/python/cartwheel/retry.py \
	%D%/python/cartwheel/ring.py \
	%D%/python/cartwheel/short.py \
	%D%/python/cartwheel/sums.py \
	%D%/python/cartwheel/testing.py \
	%D%/python/cartwheel/threads.py \
	%D%/python/cartwheel/timeouts.py \
	%D%/python/cartwheel/tokens.py \
	%D%/python/cartwheel/turns.py \
	%D%/python/cartwheel/watch.py \
	%D%/python/examples/best_seller.py \
	%D%/python/examples/cart.py \
	%D%/python/examples/cart_fields.py \
	%D%/python/examples/lock.py \
	%D%/python/examples/sales_ranks.py \
	%D%/python/examples/session.py \
	%D%/python/examples/stock.py \
	%D%/python/examples/user_name.py \
	%D%/python/pyproject.toml

test_programs += %D%/examples/best_seller
%C%_examples_best_seller_LDADD = $(client_libraries)
test_programs += %D%/examples/cart
%C%_examples_cart_LDADD = $(client_libraries)
test_programs += %D%/examples/cart_fields
%C%_examples_cart_fields_LDADD = $(client_libraries)
if GATEWAYS
test_programs += %D%/examples/libevent_server
%C%_examples_libevent_server_LDADD = $(client_libraries) $(EVENT_LIBS)
endif
test_programs += %D%/examples/lock
%C%_examples_lock_LDADD = $(client_libraries)
test_programs += %D%/examples/session
%C%_examples_session_LDADD = $(client_libraries)
test_programs += %D%/examples/stock
%C%_examples_stock_LDADD = $(client_libraries)
test_programs += %D%/examples/threaded_server
%C%_examples_threaded_server_LDADD = $(client_libraries)
test_programs += %D%/examples/user_name
%C%_examples_user_name_LDADD = $(client_libraries)

# Our own programs hold a copy of the library (libclient.a), so that each runs from the build
# folder. version-info is current:revision:age of libtool, not the version of the program:
# CONTRIBUTING.md, The C library. Threads run its code when they end, so dlclose must leave it.
lib_LTLIBRARIES = libcartwheel.la
libcartwheel_la_SOURCES = $(libclient_a_SOURCES) $(libresolver_a_SOURCES) $(libmessages_a_SOURCES)
libcartwheel_la_CFLAGS = $(AM_CFLAGS)
libcartwheel_la_LIBADD = $(SODIUM_LIBS) $(MSGPACK_LIBS) $(XXHASH_LIBS)
libcartwheel_la_LDFLAGS = $(AM_LDFLAGS) -Wl,-z,nodelete -version-info 5:0:5 -export-symbols-regex '^cw_'

# What a program that uses the library is built with: pkg-config's file, and its manual page under
# the name of each function.
EXTRA_DIST += %D%/libcartwheel.pc.in
functions = $$($(SED) -n 's/^[a-z].*[ *]\(cw_[a-z_]*\) (.*/\1/p' '$(srcdir)/%D%'/cartwheel*.h | sort)
install-development:
	$(MKDIR_P) '$(DESTDIR)$(libdir)/pkgconfig' '$(DESTDIR)$(man3dir)'
	$(SED) -e 's|[@]prefix[@]|$(prefix)|' -e 's|[@]libdir[@]|$(libdir)|' -e 's|[@]includedir[@]|$(includedir)|' -e 's|[@]VERSION[@]|$(VERSION)|' \
	    -e 's|[@]CLIENT_LIBS[@]|$(SODIUM_LIBS) $(MSGPACK_LIBS) $(XXHASH_LIBS)|' '$(srcdir)/%D%/libcartwheel.pc.in' >'$(DESTDIR)$(libdir)/pkgconfig/libcartwheel.pc'
	@for name in $(functions); do echo '.so man3/libcartwheel.3' >"$(DESTDIR)$(man3dir)/$$name.3" || exit 1; done
uninstall-development:
	rm -f '$(DESTDIR)$(libdir)/pkgconfig/libcartwheel.pc'
	@for name in $(functions); do rm -f "$(DESTDIR)$(man3dir)/$$name.3"; done
.PHONY: install-development uninstall-development

# The clients in other languages, as pip and npm take them.
clients:
	PYTHON3='$(PYTHON3)' $(SHELL_FOR_TESTS) '$(srcdir)/%D%/packages' '$(abs_builddir)/clients'
.PHONY: clients

include %D%/dispatch/Makefile.inc
include %D%/loop/Makefile.inc
include %D%/routing/Makefile.inc
include %D%/transport/Makefile.inc
