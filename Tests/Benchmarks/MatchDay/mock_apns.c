// A mock APNs and FCM that records what each device was sent, in a file that mock_apns.py maps too.
// Usage: mock_apns CERTIFICATE KEY DELAY_MS RECORD_FILE STREAMS
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>

#include "NeutralServer.h"

enum { DEVICES_MAX = 1 << 24, UPDATES_MAX = 1 << 20, SCORES = 16, CHANNEL = DEVICES_MAX - 1 };
// One more than a minute has, so that rounding to milliseconds cannot hide a peak.
enum { ANDROIDS_MAX = 1 << 21, CARDS_MAX = 1 << 21, WINDOW_MS = 60001 };

// A token ends with one of these digits and eight for its device's number.
enum { START_TOKEN = 'a', MATCH_TOKEN = 'b', SINGLE_TOKEN = 'c' };

// The other kinds of request.
enum { ACCESS_TOKEN = 1, FCM_START, FCM_UPDATE };

// Keep in step with `Record` in mock_apns.py. Times are nanoseconds of CLOCK_MONOTONIC.
static struct {
    int64_t started, started_twice, on_channel, starts_answered, start_answered_at;
    int64_t start_received_at, longest_pause, pause_ended_at;
    int64_t reached[SCORES], reached_at[SCORES], alerts, updates_answered, updates_received, management_requests;
    int64_t pushes;
    int64_t update_answered_at[UPDATES_MAX];
    uint8_t starts[DEVICES_MAX], next_score[DEVICES_MAX];
    struct {
        uint8_t is_on_channel, generation;
        uint16_t age_ms;
    } labels[DEVICES_MAX];
    struct {
        int64_t messages, peak, in_window, window_end_ms;
        uint32_t by_millisecond[WINDOW_MS];
        char sample[1024];
        struct {
            uint32_t messages, timestamp, serial;
        } phones[ANDROIDS_MAX];
    } fcm;
    // The channel of each device's last start, and the serial of the last push to each device and channel.
    uint32_t channels[CARDS_MAX], device_serials[CARDS_MAX], channel_serials[CARDS_MAX];
} *record;

static char access_token[1100];

typedef union {
    struct {
        uint8_t kind, goals, alerts;
        uint32_t number;
    };
    uint64_t bits;
} note;

static uint32_t number_after(const char *name, const char *body) {
    const char *found = strstr(body, name);
    return found ? (uint32_t)strtoul(found + strlen(name), NULL, 10) : 0;
}

// How far the time in a start's label is from now, either way. UINT16_MAX stands for more, or for no time.
static uint16_t label_age_ms(const char *body) {
    const char *found = strstr(body, "\"sent_at_ms\":");
    if (!found) return UINT16_MAX;
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    long long age = llabs(now.tv_sec * 1000LL + now.tv_nsec / 1000000 - atoll(found + 13));
    return age < UINT16_MAX ? age : UINT16_MAX;
}

static void count_start(uint32_t device, const char *body, int64_t now) {
    if (record->starts[device] == 0) record->started++;
    if (record->starts[device] == 1) record->started_twice++;
    if (record->starts[device] < UINT8_MAX) record->starts[device]++;
    record->on_channel += record->labels[device].is_on_channel = strstr(body, "\"input-push-channel\"") != NULL;
    record->channels[device % CARDS_MAX] = number_after("\"input-push-channel\":\"", body) % CARDS_MAX;
    record->labels[device].generation = number_after("\"generation\":", body);
    record->labels[device].age_ms = label_age_ms(body);
    if (record->start_received_at && now - record->start_received_at > record->longest_pause) {
        record->longest_pause = now - record->start_received_at;
        record->pause_ended_at = now;
    }
    record->start_received_at = now;
}

static void count_in_window(int64_t now_ms) {
    if (record->fcm.window_end_ms < now_ms - WINDOW_MS) record->fcm.window_end_ms = now_ms - WINDOW_MS;
    while (record->fcm.window_end_ms < now_ms) {
        uint32_t *oldest = &record->fcm.by_millisecond[++record->fcm.window_end_ms % WINDOW_MS];
        record->fcm.in_window -= *oldest;
        *oldest = 0;
    }
    record->fcm.by_millisecond[now_ms % WINDOW_MS]++;
    if (++record->fcm.in_window > record->fcm.peak) record->fcm.peak = record->fcm.in_window;
}

static note received_by_fcm(const char *body, int64_t now) {
    record->fcm.messages++;
    count_in_window(now / 1000000);
    note push = {.bits = 0};
    const char *token = strstr(body, "\"token\":\""), *end = token ? strchr(token + 9, '"') : NULL;
    if (!end) return push;
    push.kind = strstr(end, "\"carillon\":\"start\"") ? FCM_START : FCM_UPDATE;
    push.number = strtoul(end - 8, NULL, 16) % ANDROIDS_MAX;
    push.goals = number_after("\"goals\\\":", end) % SCORES;
    if (push.kind == FCM_START) count_start(push.number, end, now);
    if (push.number == 0) snprintf(record->fcm.sample, sizeof record->fcm.sample, "%s", body);
    record->fcm.phones[push.number].messages++;
    // Like a phone, it keeps the state with the highest timestamp.
    uint32_t timestamp = number_after("\"timestamp\":\"", end);
    if (timestamp > record->fcm.phones[push.number].timestamp) {
        record->fcm.phones[push.number].timestamp = timestamp;
        record->fcm.phones[push.number].serial = number_after("\"serial\\\":", end);
    }
    return push;
}

static uint64_t received(const char *path, const char *body, int64_t now) {
    if (strcmp(path, "/token") == 0) return (note){.kind = ACCESS_TOKEN}.bits;
    if (strncmp(path, "/v1/projects/", 13) == 0 && strstr(path, "/messages:send"))
        return received_by_fcm(body, now).bits;
    note push = {.bits = 0};
    record->management_requests += strncmp(path, "/1/apps/", 8) == 0;
    if (strncmp(path, "/3/device/", 10) == 0) {
        const char *tail = path + strlen(path) - 9;
        push.kind = (uint8_t)tail[0];
        push.number = strtoul(tail + 1, NULL, 16) % DEVICES_MAX;
        record->device_serials[push.number % CARDS_MAX] = number_after("\"serial\":", body);
    } else if (strncmp(path, "/4/broadcasts/", 14) == 0) {
        push.kind = MATCH_TOKEN;
        push.number = CHANNEL;
        record->channel_serials[number_after("#", path) % CARDS_MAX] = number_after("\"serial\":", body);
    }
    record->pushes += push.kind != 0;
    // A start counts on arrival: the phone gets it even if the sender dies before the response.
    if (push.kind == START_TOKEN) count_start(push.number, body, now);
    record->updates_received += push.kind == SINGLE_TOKEN;
    if (push.kind == SINGLE_TOKEN) push.number = number_after("\"serial\":", body) % UPDATES_MAX;
    if (push.kind == MATCH_TOKEN) {
        push.goals = number_after("\"goals\":", body) % SCORES;
        push.alerts = strstr(body, "\"alert\"") != NULL;
    }
    return push.bits;
}

static void answered(uint64_t bits, int64_t now) {
    note push = {.bits = bits};
    if (push.kind == START_TOKEN || push.kind == FCM_START) {
        record->start_answered_at = now;
        record->starts_answered++;
    } else if (push.kind == SINGLE_TOKEN) {
        if (record->update_answered_at[push.number]) return;
        record->update_answered_at[push.number] = now;
        record->updates_answered++;
    } else if (push.kind == MATCH_TOKEN || push.kind == FCM_UPDATE) {
        record->alerts += push.alerts;
        for (uint8_t *score = &record->next_score[push.number]; *score <= push.goals; ++*score) {
            record->reached_at[*score] = now;
            record->reached[*score]++;
        }
    }
}

static const char *json(uint64_t bits) {
    note push = {.bits = bits};
    if (push.kind == ACCESS_TOKEN) return access_token;
    if (push.kind != FCM_START && push.kind != FCM_UPDATE) return NULL;
    return "{\"name\":\"projects/football/messages/0:1767225600000000%31bd1c9631bd1c96\"}";
}

int main(int count, char **arguments) {
    if (count != 6) return 64;
    // Keep the token in step with ACCESS_TOKEN in mock_fcm.py.
    snprintf(access_token, sizeof access_token, "{\"access_token\":\"%01024d\",\"expires_in\":3599}", 0);
    record = mmap(NULL, sizeof *record, PROT_READ | PROT_WRITE, MAP_SHARED, open(arguments[4], O_RDWR), 0);
    if (record == MAP_FAILED) return 1;
    crl_observer hooks = {received, answered, json, (uint32_t)atoi(arguments[5])};
    return crl_observed_server(arguments[1], arguments[2], atoi(arguments[3]), hooks);
}
