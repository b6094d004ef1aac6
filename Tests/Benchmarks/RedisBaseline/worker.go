package main

import (
	"crypto/tls"
	"fmt"
	"log"
	"net/http"
	"runtime/debug"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gomodule/redigo/redis"
	"golang.org/x/net/http2"
)

type notification struct{ token, due, payload string }

// An entry of the stream leaves the pending list when APNs has answered all its notifications.
type entry struct {
	id         string
	unanswered atomic.Int32
}

type answer struct {
	entry   *entry
	isLast  bool
	latency time.Duration
}

// This is as long as a provider token; the stand-in does not check it.
var bearer = "bearer " + strings.Repeat("x", 184)

// In production every XACK costs a flush on each server, so they are collected for this long. A worker that crashes
// meanwhile sends those pushes again.
const acknowledgeInterval = 100 * time.Millisecond

// work reads the stream as a member of a consumer group, and sends each notification in a goroutine of its own.
func work() {
	if *production {
		debug.SetGCPercent(1000) // the heap is tiny, and would be collected many times a second
	}
	transport := &http2.Transport{TLSClientConfig: &tls.Config{RootCAs: trust(*authority)}, DisableCompression: true}
	answers := make(chan answer, 10000)
	go acknowledge(answers)
	c := must(dial(*primary))
	for {
		streams := must(redis.Values(
			c.Do("XREADGROUP", "GROUP", "workers", "one", "COUNT", 1000, "BLOCK", 0, "STREAMS", "events", ">")))
		for _, item := range streams[0].([]any)[1].([]any) {
			notifications := parse(item.([]any)[1])
			source := &entry{id: string(item.([]any)[0].([]byte))}
			source.unanswered.Store(int32(len(notifications)))
			for _, next := range notifications {
				go func(next notification) {
					send(transport, next.token, next.payload)
					due := time.Unix(0, must(strconv.ParseInt(next.due, 10, 64)))
					answers <- answer{source, source.unanswered.Add(-1) == 0, time.Since(due)}
				}(next)
			}
		}
	}
}

// parse reads the fields of an entry, as its producer wrote them.
func parse(reply any) (notifications []notification) {
	if !*production {
		fields := must(redis.StringMap(reply, nil))
		return []notification{{fields["token"], fields["due"], fields["payload"]}}
	}
	for fields := must(redis.Strings(reply, nil)); len(fields) > 0; fields = fields[2:] {
		due, payload, _ := strings.Cut(fields[1], " ")
		notifications = append(notifications, notification{fields[0], due, payload})
	}
	return notifications
}

func send(transport *http2.Transport, token, body string) {
	request := must(http.NewRequest("POST", "https://"+*apns+"/3/device/"+token, strings.NewReader(body)))
	request.Header = http.Header{
		"Authorization": {bearer}, "Apns-Topic": {"com.example.cricket.push-type.liveactivity"},
		"Apns-Push-Type": {"liveactivity"}, "Apns-Priority": {"10"}, "Apns-Expiration": {"1767225600"},
	}
	response := must(transport.RoundTrip(request))
	response.Body.Close()
	if response.StatusCode != 200 {
		log.Fatal(response.Status)
	}
}

// acknowledge takes answered entries off the pending list in batches, and prints the latencies after each phase.
func acknowledge(answers chan answer) {
	c := must(dial(*primary))
	for _, count := range phases() {
		var times []time.Duration
		for len(times) < count {
			if *production {
				time.Sleep(acknowledgeInterval)
			}
			var ids []any
			for more := true; more; more = len(answers) > 0 {
				next := <-answers
				if times = append(times, next.latency); next.isLast {
					ids = append(ids, next.entry.id)
				}
			}
			if len(ids) > 0 {
				must(c.Do("XACK", append([]any{"events", "workers"}, ids...)...))
			}
		}
		fmt.Println(percentiles(times))
	}
}
