##  Makefile.inc - `cartwheel web`

libtools_a_SOURCES += \
	%D%/checked_delete.c %D%/checked_delete.h \
	%D%/cmd_web.c \
	%D%/event_feed.c %D%/event_feed.h \
	%D%/feed.c %D%/feed.h \
	%D%/files.h \
	%D%/inspection.c %D%/inspection.h \
	%D%/member_changes.c %D%/member_changes.h \
	%D%/members.c %D%/members.h \
	%D%/metrics.c \
	%D%/poller.c %D%/poller.h \
	%D%/proxy.c %D%/proxy.h \
	%D%/rebalance.c %D%/rebalance.h \
	%D%/server.c %D%/server.h \
	%D%/status_report.c %D%/status_report.h \
	%D%/time_series.c %D%/time_series.h \
	%D%/ttl_lookup.c %D%/ttl_lookup.h
page_files = \
	%D%/page/access.js \
	%D%/page/bytes.js \
	%D%/page/charts.js \
	%D%/page/cluster.css \
	%D%/page/dom.js \
	%D%/page/editor.js \
	%D%/page/entry.js \
	%D%/page/events.js \
	%D%/page/focus.js \
	%D%/page/format.js \
	%D%/page/gateways.js \
	%D%/page/health.js \
	%D%/page/hotkeys.js \
	%D%/page/keys.js \
	%D%/page/lifetime.js \
	%D%/page/members.js \
	%D%/page/nodes.js \
	%D%/page/operate.css \
	%D%/page/page.css \
	%D%/page/page.html \
	%D%/page/page.js \
	%D%/page/prefixes.js \
	%D%/page/redis.js \
	%D%/page/replicas.js \
	%D%/page/request.js \
	%D%/page/ring.js \
	%D%/page/safety.js \
	%D%/page/slow.js \
	%D%/page/store.js \
	%D%/page/transfers.js \
	%D%/page/users.js \
	%D%/page/value.js
EXTRA_DIST += %D%/README.md %D%/page/api.d.ts %D%/page/tsconfig.json $(page_files)

# The files of the page as arrays, so that the program is all there is. Each array has its file's
# checksum in a comment, because ccache 4.7 does not see that an embedded file has changed.
nodist_libtools_a_SOURCES += %D%/files.c
CLEANFILES += %D%/files.c %D%/files.c.new
%D%/files.c: Makefile $(page_files:%=$(srcdir)/%)
	@$(MKDIR_P) %D%
	$(AM_V_GEN){ echo '#include "%D%/files.h"'; n=0; list=; \
	    for file in $(page_files); do \
	        echo "static const unsigned char s_file_$$n[] = { /* $$(cksum <$(srcdir)/$$file) */"; \
	        echo "#embed \"$(abs_srcdir)/$$file\""; echo '};'; \
	        list="$$list{\"$${file##*/}\", s_file_$$n, sizeof s_file_$$n},"; n=$$((n + 1)); \
	    done; \
	    echo "const file_t files[] = {$$list}; const size_t files_count = $$n;"; } >$@.new && mv -f $@.new $@
