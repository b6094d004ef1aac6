package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/gomodule/redigo/redis"
	"golang.org/x/net/http2"
)

type answer struct {
	id      string
	latency time.Duration
}

// This is as long as a provider token; the stand-in does not check it.
var bearer = "bearer " + strings.Repeat("x", 184)

// work reads the stream as a member of a consumer group, and sends each entry in a goroutine of its own.
func work() {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(*authority)))
	transport := &http2.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableCompression: true}
	answers := make(chan answer, 10000)
	go acknowledge(answers)
	c := must(redis.Dial("tcp", *primary))
	for {
		streams := must(redis.Values(
			c.Do("XREADGROUP", "GROUP", "workers", "one", "COUNT", 1000, "BLOCK", 0, "STREAMS", "events", ">")))
		for _, entry := range streams[0].([]any)[1].([]any) {
			id, fields := string(entry.([]any)[0].([]byte)), must(redis.StringMap(entry.([]any)[1], nil))
			go func() {
				send(transport, fields["token"], fields["payload"])
				answers <- answer{id, time.Since(time.Unix(0, must(strconv.ParseInt(fields["due"], 10, 64))))}
			}()
		}
	}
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
	c := must(redis.Dial("tcp", *primary))
	for _, count := range phases() {
		var times []time.Duration
		for len(times) < count {
			arguments := []any{"events", "workers"}
			for more := true; more; more = len(answers) > 0 {
				next := <-answers
				arguments, times = append(arguments, next.id), append(times, next.latency)
			}
			must(c.Do("XACK", arguments...))
		}
		fmt.Println(percentiles(times))
	}
}
