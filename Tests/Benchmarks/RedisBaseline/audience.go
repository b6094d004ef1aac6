package main

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"github.com/gomodule/redigo/redis"
)

const (
	pageSize = 1000
	// Each connection has as many senders as the stand-in for APNs allows streams.
	sendersPerConnection = 1000
)

// fanOut sends one payload to every token of a Redis set, and prints the seconds until APNs has answered them all.
// It pages the set to senders on all CPUs. It records nothing for each token, and retries nothing.
func fanOut(c redis.Conn) {
	storeAudience(c, strings.Fields(string(must(os.ReadFile(*tokenFile)))))
	debug.SetGCPercent(400)
	tokens := make(chan string, 4*pageSize)
	var senders sync.WaitGroup
	for i := 0; i < *connections; i++ {
		transport := newTransport()
		send(transport, strings.Repeat("0", 160), "{}") // a running service has its connections open
		for j := 0; j < sendersPerConnection; j++ {
			senders.Add(1)
			go func() {
				defer senders.Done()
				for token := range tokens {
					send(transport, token, *payload)
				}
			}()
		}
	}
	start := time.Now()
	for cursor, more := "0", true; more; more = cursor != "0" {
		page := must(redis.Values(c.Do("SSCAN", "audience", cursor, "COUNT", pageSize)))
		cursor = must(redis.String(page[0], nil))
		for _, token := range must(redis.Strings(page[1], nil)) {
			tokens <- token
		}
	}
	close(tokens)
	senders.Wait()
	fmt.Println(time.Since(start).Seconds())
}

func storeAudience(c redis.Conn, tokens []string) {
	for first := 0; first < len(tokens); first += pageSize {
		page := tokens[first:]
		if len(page) > pageSize {
			page = page[:pageSize]
		}
		must(c.Do("SADD", redis.Args{"audience"}.AddFlat(page)...))
	}
	must(c.Do("WAIT", *servers-1, 0))
}
