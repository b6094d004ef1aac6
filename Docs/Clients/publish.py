"""Publishes to Carillon over HTTP: TOKEN=… python3 publish.py NODE[,NODE…] APP/channels/NAME < EVENTS
An event is a line: ID REVISION PAYLOAD. A slash inside of the name is written %2F."""
import http.client, itertools, os, random, sys, time, urllib.error, urllib.request

class Refused(Exception): pass

def publish(nodes, token, path, event, revision, payload, seconds=60):
    end = time.monotonic() + seconds
    for attempt in itertools.count():
        request = urllib.request.Request(
            f"{nodes[attempt % len(nodes)]}/v1/apps/{path}/events?revision={revision}", payload.encode(),
            {"Authorization": f"Bearer {token}", "Idempotency-Key": event, "Content-Type": "application/json"})
        wait = min(0.2 * 2**attempt, 5)
        try:
            try: answer = urllib.request.urlopen(request, timeout=10)
            except urllib.error.HTTPError as refusal: answer = refusal
            with answer: text = answer.read().decode(errors="replace")
            if answer.status < 300: return text
            trouble = f"{answer.status} {text}"
            after = answer.headers.get("Retry-After")
            if after is None and answer.status < 502: raise Refused(trouble)
            if after and after.isdigit(): wait = max(wait, int(after))
        except (OSError, http.client.HTTPException) as silence:  # it may have been accepted: the ID makes that harmless
            trouble = f"no answer: {silence}"
        wait *= 1 + random.random() / 2  # never sooner than the node said, and not all at once
        if time.monotonic() + wait > end: raise Refused(trouble)
        print(f"{event} again in {wait:.1f} s: {trouble}", file=sys.stderr, flush=True)
        time.sleep(wait)

if __name__ == "__main__":
    for line in sys.stdin:
        event, revision, payload = line.rstrip("\n").split(" ", 2)
        try:
            answer = publish(sys.argv[1].split(","), os.environ["TOKEN"], sys.argv[2], event, revision, payload)
        except Refused as refusal: sys.exit(f"{event} refused: {refusal}")
        print(event, answer, flush=True)
