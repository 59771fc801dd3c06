##  Makefile.inc - the files of messages/

libmessages_a_SOURCES = \
	%D%/absence.c %D%/absence.h \
	%D%/bundle.c %D%/bundle.h \
	%D%/bytes.c %D%/bytes.h \
	%D%/catalogue.h \
	%D%/catalogue_client.h \
	%D%/catalogue_gossip.h \
	%D%/catalogue_helpers.h \
	%D%/catalogue_probe.h \
	%D%/catalogue_request.h \
	%D%/catalogue_local.h \
	%D%/catalogue_scripts.h \
	%D%/catalogue_slots.h \
	%D%/catalogue_users.h \
	%D%/catalogue_versions.h \
	%D%/certificate.c %D%/certificate.h \
	%D%/codec.c %D%/codec.h \
	%D%/codec_decode.c \
	%D%/codec_encode.c \
	%D%/codec_parts.h \
	%D%/control.h \
	%D%/endpoint.c %D%/endpoint.h \
	%D%/escape.c %D%/escape.h \
	%D%/key_list.c %D%/key_list.h \
	%D%/limits.h \
	%D%/memory.c %D%/memory.h \
	%D%/message.c %D%/message.h \
	%D%/minmax.h \
	%D%/number.c %D%/number.h \
	%D%/pack.c %D%/pack.h \
	%D%/patch.c %D%/patch.h \
	%D%/purge_cause.h \
	%D%/reason.c %D%/reason.h \
	%D%/record_field.c %D%/record_field.h \
	%D%/request.c %D%/request.h \
	%D%/score.c %D%/score.h \
	%D%/secret_text.c %D%/secret_text.h \
	%D%/skim.c %D%/skim.h \
	%D%/status.c %D%/status.h \
	%D%/token.c %D%/token.h \
	%D%/utf8.c %D%/utf8.h
EXTRA_DIST += \
	%D%/README.md
# Beside the others of its folder, which are pure: these have files, threads and a clock.
libresolver_a_SOURCES = %D%/certificate_load.c %D%/credentials.c %D%/credentials.h \
	%D%/presence.c %D%/presence.h %D%/resolver.c %D%/resolver.h %D%/text_file.c %D%/text_file.h
