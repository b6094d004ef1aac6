"""Publishes one event: TOKEN=… python3 publish.py NODE[,NODE…] APP/channels/NAME ID REVISION PAYLOAD"""
import http.client, os, random, sys, time, urllib.error, urllib.request

def post(request):
    try:
        return urllib.request.urlopen(request, timeout=10)
    except urllib.error.HTTPError as refusal:
        return refusal

def publish(nodes, path, event, revision, payload):
    headers = {"Authorization": f"Bearer {os.environ['TOKEN']}", "Idempotency-Key": event}
    for attempt in range(30):
        address = f"{nodes[attempt % len(nodes)]}/v1/apps/{path}/events?revision={revision}"
        try:
            with post(urllib.request.Request(address, payload.encode(), headers)) as answer:
                text, after = answer.read().decode(errors="replace"), answer.headers.get("Retry-After", "")
            if answer.status == 202: return text
            trouble = f"{answer.status} {text}"
            if not after and answer.status < 502: break
        except (OSError, http.client.HTTPException) as error:  # The ID makes it harmless to send the event again.
            trouble, after = error, ""
        print("trying again:", trouble, file=sys.stderr)
        time.sleep((int(after) if after.isdigit() else 1) + random.random())
    raise RuntimeError(trouble)

if __name__ == "__main__":
    print(publish(sys.argv[1].split(","), *sys.argv[2:]))
