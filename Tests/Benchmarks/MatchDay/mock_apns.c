// A mock APNs that records what each device was sent, in a file that mock_apns.py maps too.
// Usage: mock_apns CERTIFICATE KEY DELAY_MS RECORD_FILE
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "NeutralServer.h"

enum { DEVICES_MAX = 1 << 24, UPDATES_MAX = 1 << 20, SCORES = 8, CHANNEL = DEVICES_MAX - 1 };

// A token ends with one of these digits and eight for its device's number.
enum { START_TOKEN = 'a', MATCH_TOKEN = 'b', SINGLE_TOKEN = 'c' };

// Keep in step with `Record` in mock_apns.py. Times are nanoseconds of CLOCK_MONOTONIC.
static struct {
    int64_t started, started_twice, on_channel, starts_answered, start_answered_at;
    int64_t start_received_at, longest_pause, pause_ended_at;
    int64_t reached[SCORES], reached_at[SCORES], alerts;
    int64_t update_answered_at[UPDATES_MAX];
    uint8_t starts[DEVICES_MAX], next_score[DEVICES_MAX];
} *record;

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

static void count_start(uint32_t device, const char *body, int64_t now) {
    if (record->starts[device] == 0) record->started++;
    if (record->starts[device] == 1) record->started_twice++;
    if (record->starts[device] < UINT8_MAX) record->starts[device]++;
    if (strstr(body, "\"input-push-channel\"")) record->on_channel++;
    if (record->start_received_at && now - record->start_received_at > record->longest_pause) {
        record->longest_pause = now - record->start_received_at;
        record->pause_ended_at = now;
    }
    record->start_received_at = now;
}

static uint64_t received(const char *path, const char *body, int64_t now) {
    note push = {.bits = 0};
    if (strncmp(path, "/3/device/", 10) == 0) {
        const char *tail = path + strlen(path) - 9;
        push.kind = (uint8_t)tail[0];
        push.number = strtoul(tail + 1, NULL, 16) % DEVICES_MAX;
    } else if (strncmp(path, "/4/broadcasts/", 14) == 0) {
        push.kind = MATCH_TOKEN;
        push.number = CHANNEL;
    }
    // A start counts on arrival: the phone gets it even if the sender dies before the response.
    if (push.kind == START_TOKEN) count_start(push.number, body, now);
    if (push.kind == SINGLE_TOKEN) push.number = number_after("\"serial\":", body) % UPDATES_MAX;
    if (push.kind == MATCH_TOKEN) {
        push.goals = number_after("\"goals\":", body) % SCORES;
        push.alerts = strstr(body, "\"alert\"") != NULL;
    }
    return push.bits;
}

static void answered(uint64_t bits, int64_t now) {
    note push = {.bits = bits};
    if (push.kind == START_TOKEN) {
        record->start_answered_at = now;
        record->starts_answered++;
    } else if (push.kind == SINGLE_TOKEN) {
        if (!record->update_answered_at[push.number]) record->update_answered_at[push.number] = now;
    } else if (push.kind == MATCH_TOKEN) {
        record->alerts += push.alerts;
        for (uint8_t *score = &record->next_score[push.number]; *score <= push.goals; ++*score) {
            record->reached_at[*score] = now;
            record->reached[*score]++;
        }
    }
}

int main(int count, char **arguments) {
    if (count != 5) return 64;
    record = mmap(NULL, sizeof *record, PROT_READ | PROT_WRITE, MAP_SHARED, open(arguments[4], O_RDWR), 0);
    if (record == MAP_FAILED) return 1;
    return crl_observed_server(arguments[1], arguments[2], atoi(arguments[3]), (crl_observer){received, answered});
}
