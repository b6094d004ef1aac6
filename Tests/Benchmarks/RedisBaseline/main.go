// What a team would build instead of Carillon: a Redis stream, and a worker that sends its entries to APNs.
// `carillon-bench goals` builds and runs this program. One run is one round on fresh Redis servers, and prints
// events per second, microseconds of CPU per event, and p50 and p99 in milliseconds.
//
// The lean mode does the least that delivers a push. The production mode does the work that Carillon does: it uses
// TLS to Redis and between its servers, flushes before each ack, and keeps tokens and last revisions in Redis.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"log"
	"os"
	"sort"
	"time"

	"github.com/gomodule/redigo/redis"
)

var (
	directory   = flag.String("directory", "", "where Redis keeps its files")
	production  = flag.Bool("production", false, "use TLS, flush before each ack, look up tokens and check revisions")
	servers     = flag.Int("servers", 3, "with more than one, an ack waits for a replica")
	seconds     = flag.Int("seconds", 2, "how long to measure")
	payload     = flag.String("payload", "{}", "the body of every event")
	window      = flag.Int("window", 1, "acks: events in a batch")
	rate        = flag.Int("rate", 1000, "push: events per second")
	gather      = flag.Int("gather", 0, "push: least milliseconds between two batches")
	apns        = flag.String("apns", "", "push: HOST:PORT of the stand-in for APNs")
	authority   = flag.String("authority", "", "push: file with its certificate authority")
	tokenFile   = flag.String("tokens", "", "fan-out: file with one token on each line")
	connections = flag.Int("connections", 8, "fan-out: connections to APNs")
	primary     = flag.String("primary", "", "worker: HOST:PORT of Redis")
)

func main() {
	flag.Parse()
	time.AfterFunc(time.Duration(*seconds+60)*time.Second, func() { log.Fatal("the round did not end in time") })
	defer stopChildren()
	switch flag.Arg(0) {
	case "acks":
		acks(startRedis())
	case "push":
		push(startRedis())
	case "fan-out":
		fanOut(startRedis())
	case "worker":
		work()
	default:
		log.Fatal("usage: redis-baseline [options] acks|push|fan-out")
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func percentiles(times []time.Duration) string {
	sort.Slice(times, func(a, b int) bool { return times[a] < times[b] })
	return fmt.Sprint(times[len(times)/2].Seconds()*1000, times[len(times)*99/100].Seconds()*1000)
}

// acks sends one batch after the other, because WAIT blocks its connection.
func acks(c redis.Conn) {
	var times []time.Duration
	events := newProducer(c)
	count, cpu, start := 0, childrenCPU(), time.Now()
	for time.Since(start).Seconds() < float64(*seconds) {
		begun := time.Now()
		for end := count + *window; count < end; count++ {
			events.add(begun)
		}
		events.commit()
		times = append(times, time.Since(begun))
	}
	fmt.Println(float64(count)/time.Since(start).Seconds(), (childrenCPU()-cpu)/float64(count), percentiles(times))
}

// push publishes at a fixed rate. The worker is another process, so that the producer's CPU is not counted.
func push(c redis.Conn) {
	must(c.Do("XGROUP", "CREATE", "events", "workers", "$", "MKSTREAM"))
	events := newProducer(c)
	options := append([]string{"-primary", *primary}, os.Args[1:len(os.Args)-1]...)
	worker := child(must(os.Executable()), append(options, "worker")...)
	reports := bufio.NewReader(must(worker.StdoutPipe()))
	check(worker.Start())
	var figures string
	for _, phase := range phases() {
		count, cpu, start := phase.count, childrenCPU(), time.Now()
		due := func(number int) time.Time {
			return start.Add(time.Duration(number) * time.Second / time.Duration(phase.rate))
		}
		for sent := 0; sent < count; {
			if time.Now().Before(due(sent)) {
				time.Sleep(time.Millisecond)
				continue
			}
			now := time.Now()
			for ; sent < count && !now.Before(due(sent)); sent++ {
				events.add(due(sent))
			}
			events.commit()
			time.Sleep(time.Until(now.Add(time.Duration(*gather) * time.Millisecond)))
		}
		latencies := must(reports.ReadString('\n'))
		figures = fmt.Sprint(float64(count)/time.Since(start).Seconds(), (childrenCPU()-cpu)/float64(count), " ", latencies)
	}
	fmt.Print(figures)
}

// A phase publishes so many events, at so many per second.
type phase struct{ count, rate int }

// phases gives the warm-up and the measurement. The production mode has Carillon's warm-up, to fill its larger heap.
func phases() []phase {
	warmUp := phase{*rate / 2, *rate}
	if *production {
		warmUp = phase{15000, 5000}
	}
	return []phase{warmUp, {*rate * *seconds, *rate}}
}
