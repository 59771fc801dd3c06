##  Makefile.inc - the bytes of released versions, which all later versions must read

EXTRA_DIST += %D%/0.3.0 \
	%D%/0.4.0 \
	%D%/0.5.0 \
	%D%/0.6.0 \
	%D%/0.7.0 \
	%D%/0.8.0 \
	%D%/0.9.0 \
	%D%/0.10.0 \
	%D%/0.11.0 \
	%D%/0.12.0 \
	%D%/0.13.0 \
	%D%/0.14.0 \
	%D%/compressed \
	%D%/README.md \
	%D%/states.txt
EXTRA_PROGRAMS += %D%/frames
%C%_frames_LDADD = libmessages.a $(MSGPACK_LIBS) $(XXHASH_LIBS)
CLEANFILES += %D%/frames$(EXEEXT)

# Records this version's formats, for later versions to read. Run it once for each release.
formats: all %D%/frames$(EXEEXT)
	@[ ! -e '$(srcdir)/%D%/$(VERSION)' ] || \
	    { echo '$(srcdir)/%D%/$(VERSION) is there: remove it first if nobody runs that version yet' >&2; exit 1; }
	$(MKDIR_P) '$(srcdir)/%D%/$(VERSION)'
	%D%/frames$(EXEEXT) >'$(srcdir)/%D%/$(VERSION)/frames.txt'
	RECORD='$(srcdir)/%D%/$(VERSION)' $(watch) $(PYTHON3) $(srcdir)/tests/cluster/test_formats.py
.PHONY: formats
