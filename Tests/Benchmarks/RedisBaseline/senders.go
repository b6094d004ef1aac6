package main

import "sync"

// Enough for 5,000 pushes a second that take 200 ms each.
const senderCount = 1000

// orderedSenders has at most one push in flight for each token, so that its revisions reach APNs in order.
type orderedSenders struct {
	ready chan notification
	lock  sync.Mutex
	// waiting has a key for each token with a push in flight, and holds what comes after that push.
	waiting map[string][]notification
}

func newOrderedSenders(deliver func(notification)) *orderedSenders {
	s := &orderedSenders{ready: make(chan notification, senderCount), waiting: map[string][]notification{}}
	for i := 0; i < senderCount; i++ {
		go func() {
			for first := range s.ready {
				for next, more := first, true; more; next, more = s.take(first.token) {
					deliver(next)
				}
			}
		}()
	}
	return s
}

func (s *orderedSenders) submit(next notification) {
	s.lock.Lock()
	queue, isBusy := s.waiting[next.token]
	if isBusy {
		queue = append(queue, next)
	}
	s.waiting[next.token] = queue
	s.lock.Unlock()
	if !isBusy {
		s.ready <- next
	}
}

func (s *orderedSenders) take(token string) (next notification, found bool) {
	s.lock.Lock()
	defer s.lock.Unlock()
	queue := s.waiting[token]
	if len(queue) == 0 {
		delete(s.waiting, token)
		return next, false
	}
	s.waiting[token] = queue[1:]
	return queue[0], true
}
