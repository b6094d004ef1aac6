// Publishes to Carillon over HTTP: TOKEN=… go run publish.go NODE[,NODE…] APP/channels/NAME < EVENTS
// An event is a line: ID REVISION PAYLOAD. A slash inside of the name is written %2F.
package main

import (
	"bufio"
	"fmt"
	"io"
	"math/rand"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

var client = http.Client{Timeout: 10 * time.Second}

func publish(nodes []string, token, path, event, revision, payload string, patience time.Duration) (string, error) {
	end, wait := time.Now().Add(patience), 200*time.Millisecond
	for attempt := 0; ; attempt++ {
		address := nodes[attempt%len(nodes)] + "/v1/apps/" + path + "/events?revision=" + revision
		request, err := http.NewRequest("POST", address, strings.NewReader(payload))
		if err != nil {
			return "", err
		}
		request.Header.Set("Authorization", "Bearer "+token)
		request.Header.Set("Idempotency-Key", event)
		request.Header.Set("Content-Type", "application/json")
		pause, trouble := wait, error(nil)
		if answer, silence := client.Do(request); silence != nil {
			trouble = fmt.Errorf("no answer: %w", silence) // it may have been accepted: the ID makes that harmless
		} else {
			text, cut := io.ReadAll(answer.Body)
			answer.Body.Close()
			if answer.StatusCode < 300 && cut == nil {
				return string(text), nil
			}
			trouble = fmt.Errorf("%d %s", answer.StatusCode, text)
			after := answer.Header.Get("Retry-After")
			if after == "" && answer.StatusCode >= 300 && answer.StatusCode < 502 {
				return "", trouble
			}
			if seconds, _ := strconv.Atoi(after); pause < time.Duration(seconds)*time.Second {
				pause = time.Duration(seconds) * time.Second
			}
		}
		pause += time.Duration(rand.Int63n(int64(pause / 2))) // never sooner than the node said, and not all at once
		if time.Now().Add(pause).After(end) {
			return "", trouble
		}
		fmt.Fprintf(os.Stderr, "%s again in %.1f s: %v\n", event, pause.Seconds(), trouble)
		time.Sleep(pause)
		if wait < 4*time.Second {
			wait *= 2
		}
	}
}

func main() {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		event := strings.SplitN(lines.Text(), " ", 3)
		answer, err := publish(strings.Split(os.Args[1], ","), os.Getenv("TOKEN"), os.Args[2],
			event[0], event[1], event[2], time.Minute)
		if err != nil {
			fmt.Fprintf(os.Stderr, "%s refused: %v\n", event[0], err)
			os.Exit(1)
		}
		fmt.Println(event[0], answer)
	}
}
