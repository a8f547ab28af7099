/* Swift's Glibc module refers to hypotf, which has a new version in glibc 2.35. cabsf computes the same, and has none. */
#include <complex.h>

float __wrap_hypotf(float x, float y) { return cabsf(CMPLXF(x, y)); }
