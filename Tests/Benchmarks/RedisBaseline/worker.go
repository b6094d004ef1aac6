package main

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gomodule/redigo/redis"
)

type notification struct {
	entry               *entry
	token, due, payload string
}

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

// In production every XACK costs a flush on each server, so they are collected for this long.
const acknowledgeInterval = 500 * time.Millisecond

// work reads the stream as a member of a consumer group, and sends its notifications. It retries nothing.
func work() {
	transport, answers := newTransport(), make(chan answer, 10000)
	deliver := func(next notification) {
		send(transport, next.token, next.payload)
		due := time.Unix(0, must(strconv.ParseInt(next.due, 10, 64)))
		answers <- answer{next.entry, next.entry.unanswered.Add(-1) == 0, time.Since(due)}
	}
	submit := func(next notification) { go deliver(next) }
	if *production {
		runtime.GOMAXPROCS(1)   // one thread is enough, and idle ones would spin
		debug.SetGCPercent(400) // the heap is tiny, and would be collected many times a second
		submit = newOrderedSenders(deliver).submit
	}
	go acknowledge(answers)
	c := must(dial(*primary))
	for {
		streams := must(redis.Values(
			c.Do("XREADGROUP", "GROUP", "workers", "one", "COUNT", 1000, "BLOCK", 0, "STREAMS", "events", ">")))
		for _, item := range streams[0].([]any)[1].([]any) {
			for _, next := range parse(item.([]any)) {
				submit(next)
			}
		}
	}
}

// parse reads an entry, as its producer wrote it.
func parse(item []any) (notifications []notification) {
	source := &entry{id: string(item[0].([]byte))}
	if *production {
		for fields := must(redis.Strings(item[1], nil)); len(fields) > 0; fields = fields[2:] {
			due, payload, _ := strings.Cut(fields[1], " ")
			notifications = append(notifications, notification{source, fields[0], due, payload})
		}
	} else {
		fields := must(redis.StringMap(item[1], nil))
		notifications = []notification{{source, fields["token"], fields["due"], fields["payload"]}}
	}
	source.unanswered.Store(int32(len(notifications)))
	return notifications
}

// acknowledge takes answered entries off the pending list in batches, and prints the latencies after each phase.
func acknowledge(answers chan answer) {
	c := must(dial(*primary))
	for _, phase := range phases() {
		var times []time.Duration
		for len(times) < phase.count {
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
