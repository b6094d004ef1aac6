package main

import (
	"fmt"
	"log"
	"time"

	"github.com/gomodule/redigo/redis"
)

const activities = 10000

// A producer queues events with add, and commit waits until Redis has acknowledged all that are queued.
type producer interface {
	add(due time.Time)
	commit()
}

func newProducer(c redis.Conn) producer {
	if *production {
		return newOrderingProducer(c)
	}
	return &leanProducer{c: c}
}

func token(activity int) string { return fmt.Sprintf("%064x", activity) }

// leanProducer knows every token itself, and checks no order.
type leanProducer struct {
	c     redis.Conn
	count int
}

func (p *leanProducer) add(due time.Time) {
	check(p.c.Send("XADD", "events", "MAXLEN", "~", 100000, "*",
		"token", token(p.count%activities), "due", due.UnixNano(), "payload", *payload))
	p.count++
}

func (p *leanProducer) commit() { awaitReplies(p.c) }

// publishScript takes a batch as triples of activity, revision and entry. It queues the events that are newer than
// their activity's last one, with their tokens, and returns their number. As a script it is atomic, and the lookups
// cost no round trip.
const publishScript = `
local names = {}
for i = 1, #ARGV, 3 do names[#names + 1] = ARGV[i] end
local tokens = redis.call('HMGET', 'tokens', unpack(names))
local stored = redis.call('HMGET', 'revisions', unpack(names))
local newest, changes, entry = {}, {}, {}
for n, name in ipairs(names) do
	local revision = tonumber(ARGV[3 * n - 1])
	if tokens[n] and revision > (newest[name] or tonumber(stored[n]) or 0) then
		newest[name] = revision
		changes[#changes + 1] = name
		changes[#changes + 1] = ARGV[3 * n - 1]
		entry[#entry + 1] = tokens[n]
		entry[#entry + 1] = ARGV[3 * n]
	end
end
if #changes > 0 then
	redis.call('HSET', 'revisions', unpack(changes))
	redis.call('XADD', 'events', 'MAXLEN', '~', 10000, '*', unpack(entry))
end
return #changes / 2
`

// Lua's unpack takes at most 8,000 values.
const scriptEventsMax = 1000

// orderingProducer leaves tokens and revisions to Redis. A whole batch becomes one entry of the stream, whose fields
// are tokens, because Redis logs and replicates a consumer's claim on every entry.
type orderingProducer struct {
	c      redis.Conn
	script string
	count  int
	queued []any
}

func name(activity int) string { return fmt.Sprint("match/", activity) }

func newOrderingProducer(c redis.Conn) *orderingProducer {
	tokens, revisions := redis.Args{"tokens"}, redis.Args{"revisions"}
	for activity := 0; activity < activities; activity++ {
		tokens, revisions = tokens.Add(name(activity), token(activity)), revisions.Add(name(activity), 0)
	}
	check(c.Send("HSET", tokens...))
	check(c.Send("HSET", revisions...))
	awaitReplies(c)
	return &orderingProducer{c: c, script: must(redis.String(c.Do("SCRIPT", "LOAD", publishScript)))}
}

func (p *orderingProducer) add(due time.Time) {
	p.queued = append(p.queued, name(p.count%activities), p.count+1, fmt.Sprint(due.UnixNano(), " ", *payload))
	p.count++
}

func (p *orderingProducer) commit() {
	var sizes []int
	for len(p.queued) > 0 {
		size := len(p.queued) / 3
		if size > scriptEventsMax {
			size = scriptEventsMax
		}
		check(p.c.Send("EVALSHA", append([]any{p.script, 0}, p.queued[:3*size]...)...))
		sizes, p.queued = append(sizes, size), p.queued[3*size:]
	}
	replies := awaitReplies(p.c)
	for i, size := range sizes {
		if accepted := must(redis.Int(replies[i], nil)); accepted != size {
			log.Fatalf("Redis accepted %d of %d events", accepted, size)
		}
	}
}

// awaitReplies sends the queued commands, and returns their replies once a replica has them too.
func awaitReplies(c redis.Conn) []any {
	if *servers > 1 {
		check(c.Send("WAIT", 1, 0))
	}
	replies := must(redis.Values(c.Do("")))
	for _, reply := range replies {
		if refusal, refused := reply.(redis.Error); refused {
			log.Fatal(refusal)
		}
	}
	return replies
}
