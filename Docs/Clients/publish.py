"""Calls put or end: TOKEN=… python3 publish.py NODE[,NODE…] put|end APP/activities/NAME BODY"""
import http.client, os, random, sys, time, urllib.error, urllib.request

def post(request):
    try:
        return urllib.request.urlopen(request, timeout=10)
    except urllib.error.HTTPError as refusal:
        return refusal

def publish(nodes, call, path, payload):
    method, suffix = ("POST", "/end") if call == "end" else ("PUT", "")
    headers = {"Authorization": f"Bearer {os.environ['TOKEN']}"}
    for attempt in range(30):
        address = f"{nodes[attempt % len(nodes)]}/v1/apps/{path}{suffix}"
        try:
            with post(urllib.request.Request(address, payload.encode(), headers, method=method)) as answer:
                text, after = answer.read().decode(errors="replace"), answer.headers.get("Retry-After", "")
            if answer.status == 202: return text
            trouble = f"{answer.status} {text}"
            if not after and answer.status < 502: break
        except (OSError, http.client.HTTPException) as error:  # With a revision, a repeat is harmless.
            trouble, after = error, ""
        print("trying again:", trouble, file=sys.stderr)
        time.sleep((int(after) if after.isdigit() else 1) + random.random())
    raise RuntimeError(trouble)

if __name__ == "__main__":
    print(publish(sys.argv[1].split(","), *sys.argv[2:]))
