package main

import (
	"errors"
	"fmt"
	"math/rand"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"
)

// Retrying repeats a request on one node after another, until it has a final response or its context ends. That is safe
// for put and end, and for events, which have IDs.
type Retrying struct {
	nodes     []*url.URL
	preferred atomic.Int64 // The node that last gave a final response.
	transport *http.Transport
}

// NewRetrying takes the nodes' addresses, each as http://HOST:PORT or https://HOST.
func NewRetrying(addresses []string) (*Retrying, error) {
	retrying := &Retrying{transport: &http.Transport{
		DialContext:           (&net.Dialer{Timeout: 3 * time.Second}).DialContext,
		TLSHandshakeTimeout:   3 * time.Second,
		ResponseHeaderTimeout: 10 * time.Second, // Raise it if you send Prefer: wait.
		IdleConnTimeout:       30 * time.Second,
	}}
	for _, address := range addresses {
		node, err := url.Parse(address)
		if err != nil || node.Host == "" {
			return nil, errors.New("a node's address must look like http://HOST:PORT")
		}
		retrying.nodes = append(retrying.nodes, node)
	}
	return retrying, nil
}

// RoundTrip implements http.RoundTripper.
func (retrying *Retrying) RoundTrip(request *http.Request) (*http.Response, error) {
	backoff := 100 * time.Millisecond
	for index := retrying.preferred.Load(); ; index = (index + 1) % int64(len(retrying.nodes)) {
		pause := backoff + time.Duration(rand.Int63n(int64(backoff)))
		response, err := retrying.send(request, retrying.nodes[index])
		if err == nil {
			// A node sends Retry-After whenever a retry can help. A proxy's 502, 503 or 504 may lack it.
			seconds, unset := strconv.Atoi(response.Header.Get("Retry-After"))
			if unset != nil && (response.StatusCode < 502 || response.StatusCode > 504) {
				retrying.preferred.Store(index)
				return response, nil
			}
			response.Body.Close()
			err, pause = errors.New(response.Status), pause+time.Duration(seconds)*time.Second
		}
		select {
		case <-request.Context().Done():
			return nil, fmt.Errorf("no node confirmed the request: %w", err)
		case <-time.After(pause):
		}
		if backoff < time.Second {
			backoff *= 2
		}
	}
}

func (retrying *Retrying) send(original *http.Request, node *url.URL) (*http.Response, error) {
	request := original.Clone(original.Context())
	request.URL.Scheme, request.URL.Host, request.Host = node.Scheme, node.Host, ""
	if original.GetBody != nil {
		body, err := original.GetBody()
		if err != nil {
			return nil, err
		}
		request.Body = body
	}
	return retrying.transport.RoundTrip(request)
}
