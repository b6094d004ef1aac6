// Calls put or end: TOKEN=… go run publish.go NODE[,NODE…] put|end APP/activities/NAME BODY
package main

import (
	"fmt"
	"io"
	"log"
	"math/rand"
	"net/http"
	"os"
	"strings"
	"time"
)

func main() {
	nodes, call, path, payload := strings.Split(os.Args[1], ","), os.Args[2], os.Args[3], os.Args[4]
	method := "PUT"
	if call == "end" {
		method, path = "POST", path+"/end"
	}
	client := http.Client{Timeout: 10 * time.Second}
	for attempt := 0; attempt < 30; attempt++ {
		address, seconds := nodes[attempt%len(nodes)]+"/v1/apps/"+path, 1
		request, err := http.NewRequest(method, address, strings.NewReader(payload))
		if err != nil {
			log.Fatal(err)
		}
		request.Header = http.Header{"Authorization": {"Bearer " + os.Getenv("TOKEN")}}
		answer, err := client.Do(request)
		if err == nil {
			text, _ := io.ReadAll(answer.Body) // The status decides, even when the body is cut.
			answer.Body.Close()
			if answer.StatusCode == 202 {
				fmt.Println(string(text))
				return
			}
			err = fmt.Errorf("%d %s", answer.StatusCode, text)
			if n, _ := fmt.Sscan(answer.Header.Get("Retry-After"), &seconds); n == 0 && answer.StatusCode < 502 {
				log.Fatal(err)
			}
		}
		log.Println("trying again:", err) // With a run and a revision, a repeat is harmless.
		time.Sleep(time.Duration(seconds)*time.Second + time.Duration(rand.Int63n(1e9)))
	}
	log.Fatal("no node confirmed the call")
}
