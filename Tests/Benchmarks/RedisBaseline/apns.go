package main

import (
	"crypto/tls"
	"log"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"

	"golang.org/x/net/http2"
)

// This is as long as a provider token; the stand-in does not check it.
var bearer = "bearer " + strings.Repeat("x", 184)

func newTransport() *http2.Transport {
	transport := &http2.Transport{TLSClientConfig: &tls.Config{RootCAs: trust(*authority)}, DisableCompression: true}
	if *production {
		transport.TLSClientConfig.DynamicRecordSizingDisabled = true
		transport.DialTLS = dialCoalescing
	}
	return transport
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

// coalescingConn writes the requests of a batch together. Go's HTTP/2 client would flush twice for each.
type coalescingConn struct {
	net.Conn
	lock    sync.Mutex
	pending []byte
	wake    chan struct{}
}

func dialCoalescing(network, address string, config *tls.Config) (net.Conn, error) {
	inner, err := tls.Dial(network, address, config)
	if err != nil {
		return nil, err
	}
	c := &coalescingConn{Conn: inner, wake: make(chan struct{}, 1)}
	go c.flush()
	return c, nil
}

func (c *coalescingConn) Write(bytes []byte) (int, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	if len(c.pending) == 0 && len(bytes) > 0 {
		c.wake <- struct{}{}
	}
	c.pending = append(c.pending, bytes...)
	return len(bytes), nil
}

func (c *coalescingConn) flush() {
	var batch []byte
	for range c.wake {
		runtime.Gosched() // the other senders of the batch run first
		c.lock.Lock()
		batch, c.pending = c.pending, batch[:0]
		c.lock.Unlock()
		must(c.Conn.Write(batch))
	}
}
