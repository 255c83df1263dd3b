// Preloaded into a process, this delays each sync by two seconds while the file $SLOW_SYNC exists.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <unistd.h>

#define DELAY(name)                                            \
  int name(int descriptor) {                                   \
    const char *marker = getenv("SLOW_SYNC");                  \
    if (marker != NULL && access(marker, F_OK) == 0) sleep(2); \
    int (*real)(int) = dlsym(RTLD_NEXT, #name);                \
    return real(descriptor);                                   \
  }

DELAY(fsync)
DELAY(fdatasync)
