/*  tls_pair.c - see tls_pair.h. */
#include "tls_pair.h"

#include <assert.h>
#include <errno.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>

#include "client/clock.h"
#include "core/hash.h"
#include "messages/minmax.h"
#include "messages/text_file.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"

constexpr uint64_t PEM_BYTES = 64 * 1024;
constexpr uint64_t READ_MS = 2'000;
constexpr uint64_t DAY_MS = 86'400'000;
constexpr uint64_t SOON_MS = 14 * DAY_MS; /* as in the alert CartwheelCertificateExpires */

/*  One reading of the two files. */
typedef struct {
    tls_files_t files;
    uint64_t hash;
    uint64_t begin_ms, expiry_ms; /* All that clients need is valid between these times. */
    char *fault;                  /* owned; NULL: none */
} reading_t;

static void s_read_file (const tls_pair_t *self, const char *option, bytes_t *pem,
                         reading_t *reading)
{
    const char *path = options_text (self->options, option);
    int error = text_file_read (path, PEM_BYTES, pem);
    const char *why = error == EFBIG ? "it is too large" : error ? strerror (error) : "it is empty";
    if ((error || pem->size == 0) && !reading->fault)
        reading->fault = print_format ("%s %s cannot be read: %s", option, path, why);
    reading->hash = 31 * reading->hash + hash_bytes (*pem) + (uint64_t) error;
}

static reading_t s_read (const tls_pair_t *self)
{
    reading_t reading = {.expiry_ms = UINT64_MAX};
    s_read_file (self, "--tls-certificate", &reading.files.certificate, &reading);
    s_read_file (self, "--tls-key", &reading.files.key, &reading);
    return reading;
}

static void s_clear (reading_t *reading)
{
    bytes_clear (&reading->files.certificate);
    bytes_clear (&reading->files.key);
    sk_X509_pop_free (reading->files.chain, X509_free);
    free (reading->fault);
    ERR_clear_error (); /* Otherwise the next connection would take those errors for its own. */
}

static uint64_t s_time_ms (const ASN1_TIME *time)
{
    struct tm date;
    time_t seconds = ASN1_TIME_to_tm (time, &date) ? timegm (&date) : 0;
    return 1000 * (uint64_t) MAX_OF (seconds, 1);
}

/*  Returns false if the file has no certificate, or a damaged one. */
static bool s_parse_chain (reading_t *reading)
{
    tls_files_t *files = &reading->files;
    BIO *pem = BIO_new_mem_buf (files->certificate.data, (int) files->certificate.size);
    files->chain = sk_X509_new_null ();
    for (X509 *one; (one = PEM_read_bio_X509_AUX (pem, NULL, NULL, ""));)
        sk_X509_push (files->chain, one);
    BIO_free (pem);
    return sk_X509_num (files->chain) > 0 &&
           ERR_GET_REASON (ERR_peek_last_error ()) == PEM_R_NO_START_LINE;
}

/*  Returns the path that a client builds from the first certificate, as far as it leads. OpenSSL
 *  prefers issuers that are valid now. The caller frees the path, which may be NULL. */
static STACK_OF (X509) * s_build_path (STACK_OF (X509) * chain)
{
    X509_STORE *roots = X509_STORE_new ();
    X509_STORE_CTX *context = X509_STORE_CTX_new ();
    assert (roots && context);
    /* The machine's folder of roots is read by name. Its bundle would stall the service. */
    X509_LOOKUP_add_dir (X509_STORE_add_lookup (roots, X509_LOOKUP_hash_dir ()), NULL,
                         X509_FILETYPE_DEFAULT);
    for (int i = 1; i < sk_X509_num (chain); i++) {
        X509 *one = sk_X509_value (chain, i);
        if ((X509_get_extension_flags (one) & EXFLAG_SS) &&
            ASN1_TIME_cmp_time_t (X509_get0_notBefore (one), time (NULL)) <= 0 &&
            ASN1_TIME_cmp_time_t (X509_get0_notAfter (one), time (NULL)) > 0)
            X509_STORE_add_cert (roots, one);
    }
    if (X509_STORE_CTX_init (context, roots, sk_X509_value (chain, 0), chain))
        (void) X509_verify_cert (context); /* Only a client can judge whom it trusts. */
    STACK_OF (X509) *path = X509_STORE_CTX_get1_chain (context);
    X509_STORE_CTX_free (context);
    X509_STORE_free (roots);
    return path;
}

/*  Moves the certificates that a client needs to the front, and returns their number. */
static int s_sort_chain (STACK_OF (X509) * chain)
{
    STACK_OF (X509) *path = s_build_path (chain);
    int needed = 1;
    for (int step = 1; step < sk_X509_num (path); step++)
        for (int i = needed; i < sk_X509_num (chain); i++)
            if (X509_cmp (sk_X509_value (chain, i), sk_X509_value (path, step)) == 0) {
                sk_X509_insert (chain, sk_X509_delete (chain, i), needed++);
                break;
            }
    sk_X509_pop_free (path, X509_free);
    return needed;
}

/*  Takes the times of the needed certificates. The PEM gets their order, because GnuTLS serves only
 *  the first of two versions of an issuer. */
static void s_take_chain (reading_t *reading)
{
    tls_files_t *files = &reading->files;
    int needed = s_sort_chain (files->chain);
    BIO *pem = BIO_new (BIO_s_mem ());
    assert (pem);
    for (int i = 0; i < sk_X509_num (files->chain); i++) {
        X509 *one = sk_X509_value (files->chain, i);
        PEM_write_bio_X509 (pem, one);
        if (i >= needed)
            continue;
        reading->begin_ms = MAX_OF (reading->begin_ms, s_time_ms (X509_get0_notBefore (one)));
        reading->expiry_ms = MIN_OF (reading->expiry_ms, s_time_ms (X509_get0_notAfter (one)));
    }
    char *text = NULL;
    size_t size = (size_t) BIO_get_mem_data (pem, &text);
    bytes_clear (&files->certificate);
    files->certificate = bytes_copy (text, size);
    BIO_free (pem);
}

/*  Installs the pair and returns NULL, or returns why not. */
static const char *s_install (tls_pair_t *self, reading_t *reading)
{
    static const char no_pair[] = "--tls-certificate and --tls-key are not a certificate and its "
                                  "key; both must be PEM files, and the key must have no password";
    if (reading->fault)
        return reading->fault;
    if (!s_parse_chain (reading))
        return no_pair;
    s_take_chain (reading);
    uint64_t now_ms = timestamp_now_ms ();
    if (now_ms < self->expiry_ms && now_ms >= reading->expiry_ms)
        return "the new certificate has expired, or its issuer has; check the chain, and this "
               "machine's clock";
    if (now_ms < self->expiry_ms && now_ms < reading->begin_ms)
        return "the new certificate is not valid yet, or its issuer is not; check the chain, and "
               "this machine's clock";
    if (!self->install (self->argument, &reading->files))
        return no_pair;
    self->used = reading->hash;
    self->expiry_ms = reading->expiry_ms;
    self->warn_ms = 0;
    return NULL;
}

static bool s_is_stream (const options_t *options, const char *option)
{
    struct stat facts;
    return stat (options_text (options, option), &facts) == 0 && !S_ISREG (facts.st_mode);
}

command_exit_t tls_pair_open (tls_pair_t *self, const options_t *options,
                              tls_pair_install_fn *install, void *argument)
{
    *self = (tls_pair_t){.enabled = options_given (options, "--tls-certificate") > 0,
                         .options = options,
                         .install = install,
                         .argument = argument};
    if (self->enabled != (options_given (options, "--tls-key") > 0)) {
        command_say ("--tls-certificate and --tls-key must be given together");
        return COMMAND_USAGE;
    }
    if (!self->enabled)
        return COMMAND_DONE;
    self->once = s_is_stream (options, "--tls-certificate") || s_is_stream (options, "--tls-key");
    reading_t reading = s_read (self);
    const char *why = s_install (self, &reading);
    command_exit_t result = why ? COMMAND_USAGE : COMMAND_DONE;
    if (why)
        command_say ("%s", why);
    s_clear (&reading);
    return result;
}

static void s_renew (tls_pair_t *self)
{
    reading_t reading = s_read (self);
    if (reading.hash == self->used)
        self->refused = 0;
    else if (reading.hash == self->seen) {
        const char *why = s_install (self, &reading);
        char *expiry = print_time (self->expiry_ms);
        if (!why)
            command_say ("the new TLS certificate is in use; it expires at %s", expiry);
        else if (reading.hash != self->refused)
            command_say ("warning: the old TLS certificate stays in use: %s", why);
        self->refused = reading.hash;
        free (expiry);
    }
    self->seen = reading.hash;
    s_clear (&reading);
}

/*  Warns once a day, and at the expiry. */
static void s_warn (tls_pair_t *self)
{
    uint64_t now_ms = timestamp_now_ms ();
    bool expired = now_ms >= self->expiry_ms;
    if (now_ms + SOON_MS < self->expiry_ms ||
        (clock_now_ms () < self->warn_ms && expired == self->expired))
        return;
    char *expiry = print_time (self->expiry_ms);
    command_say ("warning: the TLS certificate in %s %s at %s; renew it",
                 options_text (self->options, "--tls-certificate"),
                 expired ? "has expired" : "expires", expiry);
    free (expiry);
    self->expired = expired;
    self->warn_ms = clock_now_ms () + DAY_MS;
}

void tls_pair_tend (tls_pair_t *self)
{
    if (!self->enabled || clock_now_ms () < self->read_ms)
        return;
    self->read_ms = clock_now_ms () + READ_MS;
    if (!self->once)
        s_renew (self);
    s_warn (self);
}
