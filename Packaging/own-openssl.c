/* The machine's openssl.cnf is written for the machine's OpenSSL. With a FIPS provider in it, the one in this program could hash nothing. */
#include <openssl/crypto.h>

__attribute__((constructor)) static void ignore_configuration(void) { OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, NULL); }
