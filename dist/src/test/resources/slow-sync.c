// Preloaded into a process, it adds 2 s to each sync while the working directory has a file `slow`.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <unistd.h>

#define DELAYED(name)                           \
  int name(int descriptor) {                    \
    int (*real)(int) = dlsym(RTLD_NEXT, #name); \
    if (access("slow", F_OK) == 0) sleep(2);    \
    return real(descriptor);                    \
  }

DELAYED(fsync)
DELAYED(fdatasync)
