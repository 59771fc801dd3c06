##  Makefile.inc - the state of a key

libcore_a_SOURCES += \
	%D%/ballot.c %D%/ballot.h \
	%D%/changes.c %D%/changes.h \
	%D%/context.c %D%/context.h \
	%D%/draft.c %D%/draft.h \
	%D%/expired_part.c %D%/expired_part.h \
	%D%/field_index.c %D%/field_index.h \
	%D%/fold.c %D%/fold.h \
	%D%/import_end.c %D%/import_end.h \
	%D%/import_fold.c %D%/import_fold.h \
	%D%/import_plan.c %D%/import_plan.h \
	%D%/key_end.c %D%/key_end.h \
	%D%/lifetime.c %D%/lifetime.h \
	%D%/mark.c %D%/mark.h \
	%D%/object.c %D%/object.h \
	%D%/object_codec.c %D%/object_codec.h \
	%D%/object_idle.c \
	%D%/paxos.c %D%/paxos.h \
	%D%/revisions.c %D%/revisions.h \
	%D%/share.c %D%/share.h \
	%D%/short_context.c %D%/short_context.h \
	%D%/span.c %D%/span.h \
	%D%/ticket.c %D%/ticket.h \
	%D%/values.c %D%/values.h \
	%D%/witness.c %D%/witness.h \
	%D%/witness_add.c
EXTRA_DIST += %D%/README.md
