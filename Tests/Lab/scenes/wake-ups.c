// For LD_PRELOAD: a thread wakes another by writev instead of write, so a fault that is injected into write does not reach it.
// No real fault can fail a write to an eventfd, and neither SwiftNIO nor Dispatch would repeat it.
#include <sys/eventfd.h>
#include <sys/uio.h>

int eventfd_write(int descriptor, eventfd_t value) {
    struct iovec bytes = {&value, sizeof value};
    return writev(descriptor, &bytes, 1) == sizeof value ? 0 : -1;
}
