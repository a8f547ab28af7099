#ifndef ROLLBOOK_CLIBCRYPTO_SHIM_H
#define ROLLBOOK_CLIBCRYPTO_SHIM_H

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/param_build.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

/* Swift does not import a macro that is made of other macros. */
static const int rollbook_key_pair = EVP_PKEY_KEYPAIR;
static const unsigned long rollbook_one_line_name = XN_FLAG_ONELINE;

#endif
