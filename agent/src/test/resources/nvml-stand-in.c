// A stand-in for NVIDIA's management library. Any call can give any value and any return code.
//
// It reads the file STATE at each call. A line is `KEY GPU CODE VALUE`; the last one that fits wins,
// the key `all` fits every call on a device, and GPU -1 fits every GPU. A line `event GPU TYPE DATA`
// is delivered once. Compile with -include nvml.h -DHEADER to check it against NVIDIA's types.
// Like the real one, it answers only between nvmlInit and nvmlShutdown, and holds its device, here
// a shared lock on the file STATE.open, for that time.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#ifndef HEADER
typedef int nvmlReturn_t, nvmlTemperatureSensors_t, nvmlTemperatureThresholds_t, nvmlEnableState_t;
typedef int nvmlMemoryErrorType_t, nvmlEccCounterType_t, nvmlNvLinkErrorCounter_t;
typedef void *nvmlDevice_t, *nvmlEventSet_t, *nvmlGpuInstance_t;
typedef struct { unsigned long long total, free, used; } nvmlMemory_t;
typedef struct { unsigned version; unsigned long long total, reserved, free, used; } nvmlMemory_v2_t;
typedef struct { unsigned version; int sensorType, temperature; } nvmlTemperature_t;
typedef struct { unsigned gpu, memory; } nvmlUtilization_t;
typedef struct { char old[16]; unsigned domain, bus, device, id, subsystem; char busId[32]; } nvmlPciInfo_t;
typedef struct { unsigned pid; unsigned long long usedGpuMemory; unsigned gi, ci; } nvmlProcessInfo_t;
typedef struct { nvmlDevice_t device; unsigned long long eventType, eventData; unsigned gi, ci; } nvmlEventData_t;
typedef struct { nvmlDevice_t device; unsigned id, profile; struct { unsigned start, size; } placement; } nvmlGpuInstanceInfo_t;
typedef struct {
  unsigned fieldId, scopeId; long long time, latency; int valueType, nvmlReturn;
  union { unsigned uiVal; unsigned long long ullVal; } value;
} nvmlFieldValue_t;
typedef struct { unsigned start, size; } nvmlGpuInstancePlacement_t;
typedef struct { unsigned version, id, p2p, sliceCount, instanceCount, engines[6]; unsigned long long memorySizeMB; char name[96]; } nvmlGpuInstanceProfileInfo_v2_t;
typedef struct { unsigned char cluster[16]; int status; unsigned cliqueId; unsigned char state; } nvmlGpuFabricInfo_t;
typedef struct { unsigned version; unsigned char cluster[16]; int status; unsigned cliqueId; unsigned char state; unsigned healthMask; } nvmlGpuFabricInfo_v2_t;
typedef struct { unsigned version; unsigned char clusterUuid[16]; int status; unsigned cliqueId; unsigned char state; unsigned healthMask; unsigned char healthSummary; } nvmlGpuFabricInfoV_t;
typedef int nvmlClockType_t, nvmlComputeMode_t, nvmlGpuP2PCapsIndex_t, nvmlGpuP2PStatus_t;
typedef void *nvmlGpmSample_t;
typedef struct { unsigned metricId; int nvmlReturn; double value; char *info[3]; } nvmlGpmMetric_t;
typedef struct { unsigned version, numMetrics; nvmlGpmSample_t sample1, sample2; nvmlGpmMetric_t metrics[210]; } nvmlGpmMetricsGet_t;
#endif

enum { SLICES = 100 };  // MIG slice N of GPU 0 is device SLICES + N
static char devices[256];
static long long value;
static char text[96];
static unsigned long long registered[256];
static int delivered, users, lock;

static int at(nvmlDevice_t device) { return (char *) device - devices; }

static int look(const char *wanted, int gpu, long long usual) {
  char line[256], key[64], rest[96];
  int code = 0, forGpu, given;
  value = usual;
  text[0] = 0;
  FILE *state = fopen(STATE, "r");
  while (fgets(line, sizeof line, state)) {
    if (sscanf(line, "%63s %d %d %95[^\n]", key, &forGpu, &given, rest) != 4 || (forGpu != gpu && forGpu != -1)) continue;
    if (!strcmp(key, wanted)) { code = given; sscanf(rest, "%lld", &value); strcpy(text, rest); }
    if (!strcmp(key, "all") && gpu >= 0) code = given;
  }
  fclose(state);
  return code;
}

static int ask(const char *wanted, int gpu, long long usual) {
  while (look("hang", -1, 0), value) usleep(10000);
  return users || !strcmp(wanted, "init") ? look(wanted, gpu, usual) : 1;
}

#define ANSWER(key, gpu, usual, ...) { int code = ask(key, gpu, usual); if (!code) { __VA_ARGS__; } return code; }
#define QUERY(key, usual, ...) ANSWER(key, at(d), usual, __VA_ARGS__)

nvmlReturn_t nvmlInit_v2(void) ANSWER("init", -1, 0, if (!users++) flock(lock = open(STATE ".open", O_CREAT | O_CLOEXEC, 0644), LOCK_SH))
nvmlReturn_t nvmlShutdown(void) {
  if (!users) return 1;
  if (!--users) close(lock), memset(registered, 0, sizeof registered);
  return 0;
}
nvmlReturn_t nvmlDeviceGetMinorNumber(nvmlDevice_t d, unsigned *n) QUERY("minor", at(d), *n = value)
nvmlReturn_t nvmlDeviceGetNumaNodeId(nvmlDevice_t d, unsigned *n) QUERY("memoryNode", -1, if (value < 0) return 3; *n = value)
nvmlReturn_t nvmlDeviceGetComputeMode(nvmlDevice_t d, nvmlComputeMode_t *mode) QUERY("computeMode", 0, *mode = value)
nvmlReturn_t nvmlDeviceGetCurrPcieLinkWidth(nvmlDevice_t d, unsigned *n) QUERY("lanes", 16, *n = value)
// VALUE is the mask of the GPUs that NVLink reaches.
nvmlReturn_t nvmlDeviceGetP2PStatus(nvmlDevice_t d, nvmlDevice_t peer, nvmlGpuP2PCapsIndex_t kind, nvmlGpuP2PStatus_t *status)
    QUERY("peers", -1, *status = kind != 2 || value >> at(peer) & 1 ? 0 : 5)
nvmlReturn_t nvmlDeviceGetNvLinkRemotePciInfo_v2(nvmlDevice_t d, unsigned link, nvmlPciInfo_t *p) QUERY("linkEnd", 5, p->domain = p->device = 0, p->bus = value)
nvmlReturn_t nvmlDeviceGetCount_v2(unsigned *n) ANSWER("count", -1, 2, *n = value)
nvmlReturn_t nvmlDeviceGetHandleByIndex_v2(unsigned i, nvmlDevice_t *d) ANSWER("handle", i, i, *d = (nvmlDevice_t) (devices + value))
nvmlReturn_t nvmlDeviceGetName(nvmlDevice_t d, char *s, unsigned n) QUERY("name", 0, snprintf(s, n, "%s", *text ? text : "NVIDIA H200"))
nvmlReturn_t nvmlDeviceGetUUID(nvmlDevice_t d, char *s, unsigned n) QUERY("uuid", at(d), snprintf(s, n, "%s-%lld", at(d) < SLICES ? "GPU" : "MIG", value))
nvmlReturn_t nvmlDeviceGetPciInfo_v3(nvmlDevice_t d, nvmlPciInfo_t *p) QUERY("pci", 0x9a + at(d), p->domain = p->device = 0, p->bus = value)
nvmlReturn_t nvmlDeviceGetMemoryInfo(nvmlDevice_t d, nvmlMemory_t *m) QUERY("memory", 140 << 10, m->total = value << 20, m->used = 6ULL << 30)
nvmlReturn_t nvmlDeviceGetMemoryInfo_v2(nvmlDevice_t d, nvmlMemory_v2_t *m) {
  if (m->version != (2 << 24 | sizeof *m)) return 25;
  QUERY("memory2", 140 << 10, m->total = value << 20, m->reserved = 1ULL << 30, look("used", at(d), 5 << 10), m->used = value << 20)
}
nvmlReturn_t nvmlDeviceGetUtilizationRates(nvmlDevice_t d, nvmlUtilization_t *u) QUERY("busy", 75, u->gpu = value)
nvmlReturn_t nvmlDeviceGetTemperature(nvmlDevice_t d, nvmlTemperatureSensors_t sensor, unsigned *t) QUERY("celsius", 60, *t = value)
nvmlReturn_t nvmlDeviceGetTemperatureV(nvmlDevice_t d, nvmlTemperature_t *t) {
  if (t->version != (1 << 24 | sizeof *t) || t->sensorType) return 25;
  QUERY("celsiusV", 61, t->temperature = value)
}
nvmlReturn_t nvmlDeviceGetTemperatureThreshold(nvmlDevice_t d, nvmlTemperatureThresholds_t kind, unsigned *t) QUERY("limit", kind == 1 ? 89 : 0, *t = value)
nvmlReturn_t nvmlDeviceGetPowerUsage(nvmlDevice_t d, unsigned *p) QUERY("power", 345678, *p = value)
nvmlReturn_t nvmlDeviceGetPowerManagementLimit(nvmlDevice_t d, unsigned *p) QUERY("powerLimit", 700000, *p = value)
nvmlReturn_t nvmlDeviceGetPowerManagementLimitConstraints(nvmlDevice_t d, unsigned *min, unsigned *max)  // VALUE is `MIN MAX`
    QUERY("powerRange", 200000, *min = value, *max = 700000, sscanf(text, "%*u %u", max))
// A limit outlasts the process, as a line in STATE. Users other than root get the code 4.
nvmlReturn_t nvmlDeviceSetPowerManagementLimit(nvmlDevice_t d, unsigned limit) {
  unsigned min, max;
  int code = ask("setPowerLimit", at(d), 0);
  if (code || (code = nvmlDeviceGetPowerManagementLimitConstraints(d, &min, &max))) return code;
  if (at(d) >= SLICES || limit < min || limit > max) return 2;
  FILE *state = fopen(STATE, "a");
  if (!state) return 4;
  fprintf(state, "powerLimit %d 0 %u\n", at(d), limit);
  fclose(state);
  return 0;
}
nvmlReturn_t nvmlDeviceGetTotalEnergyConsumption(nvmlDevice_t d, unsigned long long *e) QUERY("energy", 5000000000000, *e = value)
nvmlReturn_t nvmlDeviceGetTotalEccErrors(nvmlDevice_t d, nvmlMemoryErrorType_t kind, nvmlEccCounterType_t since, unsigned long long *n)
    QUERY(kind ? "uncorrected" : "corrected", since ? 99 : 0, *n = value)
nvmlReturn_t nvmlDeviceGetRemappedRows(nvmlDevice_t d, unsigned *corrected, unsigned *uncorrected, unsigned *pending, unsigned *failed)
    QUERY("rows", 0, *corrected = *pending = 0, *uncorrected = value < 0 ? 0 : value, *failed = value < 0)
nvmlReturn_t nvmlDeviceGetCurrentClocksEventReasons(nvmlDevice_t d, unsigned long long *bits) QUERY("clocks", 4, *bits = value)
nvmlReturn_t nvmlDeviceGetCurrentClocksThrottleReasons(nvmlDevice_t d, unsigned long long *bits) QUERY("oldClocks", 4, *bits = value)
nvmlReturn_t nvmlDeviceGetNvLinkState(nvmlDevice_t d, unsigned link, nvmlEnableState_t *up) {
  look("maxLinks", at(d), 4);
  if (link >= value) return value ? 2 : 3;
  QUERY("links", 36, *up = link < value)
}
nvmlReturn_t nvmlDeviceGetNvLinkErrorCounter(nvmlDevice_t d, unsigned link, nvmlNvLinkErrorCounter_t kind, unsigned long long *n)
    QUERY("replays", 0, *n = kind || link ? 0 : value)
nvmlReturn_t nvmlDeviceGetFieldValues(nvmlDevice_t d, int count, nvmlFieldValue_t *f) {
  f->nvmlReturn = ask(f->fieldId == 230 ? "recovery" : f->fieldId == 215 ? "linkRecoveries" : "field", at(d), 0);
  f->valueType = f->fieldId == 230 ? 1 : 3;
  f->value.ullVal = value;
  return 0;
}
nvmlReturn_t nvmlDeviceGetComputeRunningProcesses_v3(nvmlDevice_t d, unsigned *n, nvmlProcessInfo_t *p)
    QUERY("process", 0, *n = value ? 2 : 0, p[0].pid = value, p[1].pid = value, look("used", at(d), 0), p[0].usedGpuMemory = p[1].usedGpuMemory = value << 19)

nvmlReturn_t nvmlDeviceGetMigMode(nvmlDevice_t d, unsigned *now, unsigned *next) QUERY("mig", 0, *now = *next = value)
nvmlReturn_t nvmlDeviceGetMaxMigDeviceCount(nvmlDevice_t d, unsigned *n) QUERY("maxSlices", 7, *n = value)
nvmlReturn_t nvmlDeviceGetMigDeviceHandleByIndex(nvmlDevice_t d, unsigned i, nvmlDevice_t *slice) {
  ask("slices", at(d), 0);
  *slice = (nvmlDevice_t) (devices + SLICES + i);
  return i < value ? 0 : 6;
}
nvmlReturn_t nvmlDeviceGetGpuInstanceId(nvmlDevice_t d, unsigned *id) QUERY("instance", at(d), *id = value)
nvmlReturn_t nvmlDeviceGetGpuInstanceById(nvmlDevice_t d, unsigned id, nvmlGpuInstance_t *g) ANSWER("start", id, 0, *g = (nvmlGpuInstance_t) (devices + id))
nvmlReturn_t nvmlGpuInstanceGetInfo(nvmlGpuInstance_t g, nvmlGpuInstanceInfo_t *i)  // VALUE is `START SIZE`
    ANSWER("start", at((nvmlDevice_t) g), 0, i->placement.start = value, i->placement.size = 1, sscanf(text, "%*u %u", &i->placement.size))
// Profile 0 has the id 19 and one memory slice. Profile 4 has the id 0 and all `span` of them.
nvmlReturn_t nvmlDeviceGetGpuInstanceProfileInfoV(nvmlDevice_t d, unsigned profile, nvmlGpuInstanceProfileInfo_v2_t *p) {
  if (p->version != (2 << 24 | sizeof *p)) return 25;
  if (profile != 0 && profile != 4) return profile < 17 ? 3 : 2;
  QUERY("profile", 0, p->id = profile ? 0 : 19)
}
nvmlReturn_t nvmlDeviceGetGpuInstancePossiblePlacements_v2(nvmlDevice_t d, unsigned id, nvmlGpuInstancePlacement_t *p, unsigned *n) {
  if (id != 0 && id != 19) return 2;
  QUERY("span", 8, *n = id ? value - 1 : 1; for (unsigned i = 0; i < *n; i++) p[i].start = i, p[i].size = id ? 1 : value)
}

// VALUE is `STATE STATUS MASK SUMMARY CLUSTER CLIQUE`.
nvmlReturn_t nvmlDeviceGetGpuFabricInfo(nvmlDevice_t d, nvmlGpuFabricInfo_t *f)
    QUERY("fabric", 0, f->state = value, f->status = 0, sscanf(text, "%*d %d", (int *) &f->status))
nvmlReturn_t nvmlDeviceGetGpuFabricInfoV(nvmlDevice_t d, nvmlGpuFabricInfoV_t *f) {
  look("fabricVersion", -1, 3);
  int third = value >= 3 && f->version == (3 << 24 | sizeof *f);
  unsigned char summary = 0;
  if (!third && f->version != (2 << 24 | sizeof(nvmlGpuFabricInfo_v2_t))) return 25;
  QUERY("fabricV", 0, f->state = value, f->status = f->healthMask = f->cliqueId = 0, memset(f->clusterUuid, 0, 16),
        sscanf(text, "%*d %d %i %hhu %hhu %u", (int *) &f->status, (int *) &f->healthMask, &summary, f->clusterUuid + 15, &f->cliqueId);
        if (third) f->healthSummary = summary)
}

nvmlReturn_t nvmlEventSetCreate(nvmlEventSet_t *set) ANSWER("eventSet", -1, 0, *set = (nvmlEventSet_t) devices)
nvmlReturn_t nvmlEventSetFree(nvmlEventSet_t set) { return !users; }
nvmlReturn_t nvmlDeviceRegisterEvents(nvmlDevice_t d, unsigned long long types, nvmlEventSet_t set) {
  int code = ask("eventTypes", at(d), 0xffff);
  if (code || types & ~value) return code ? code : 3;
  registered[at(d)] |= types;
  return 0;
}
nvmlReturn_t nvmlEventSetWait_v2(nvmlEventSet_t set, nvmlEventData_t *e, unsigned millis) {
  int code = ask("wait", -1, 0), seen = 0, gpu;
  if (code) return code;
  char line[256];
  FILE *state = fopen(STATE, "r");
  for (code = 10; code && fgets(line, sizeof line, state);) {
    if (sscanf(line, "event %d %llu %llu", &gpu, &e->eventType, &e->eventData) == 3 && seen++ == delivered) {
      delivered++;
      e->device = (nvmlDevice_t) (devices + gpu);
      code = registered[gpu] & e->eventType ? 0 : 10;
    }
  }
  fclose(state);
  return code;
}

nvmlReturn_t nvmlDeviceGetClockInfo(nvmlDevice_t d, nvmlClockType_t kind, unsigned *mhz) QUERY("smClock", kind == 1 ? 1980 : 0, *mhz = value)
// A sample holds its number. Few may be held at once, so that a leak shows.
static int samples, taken;
nvmlReturn_t nvmlGpmSampleAlloc(nvmlGpmSample_t *s) { return samples == 17 ? 20 : (samples++, *s = malloc(sizeof taken), 0); }
nvmlReturn_t nvmlGpmSampleFree(nvmlGpmSample_t s) { samples--; free(s); return 0; }
nvmlReturn_t nvmlGpmSampleGet(nvmlDevice_t d, nvmlGpmSample_t s) QUERY("gpm", 0, *(int *) s = ++taken)
nvmlReturn_t nvmlGpmMetricsGet(nvmlGpmMetricsGet_t *g) {
  if (g->version != 1 || g->numMetrics != 1 || *(int *) g->sample1 >= *(int *) g->sample2) return 2;
  g->metrics[0].nvmlReturn = ask(g->metrics[0].metricId == 5 ? "tensor" : "metric", -1, 40);
  g->metrics[0].value = value;
  return 0;
}
