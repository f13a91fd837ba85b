"""`web_clients.py ADDRESS` sends 200 HTTP requests per second until its standard input is closed.

Half of the clients reconnect for each request, and the others keep their connection. The JSON output has the number of
"answers" by text, how often a kept connection was "closed" and had to be reopened, the "lost" requests, and the
"slowest" response in seconds.
"""

import http.client
import json
import sys
import threading
import time
from collections import Counter

# seconds
CLIENTS = 8
PAUSE = 0.04
LONGEST = 900
answers: Counter[str] = Counter()
lost: list[str] = []
closed: list[str] = []
waits = [0.0]
ended = threading.Event()


def get(server: http.client.HTTPConnection) -> None:
    """Send one request and record its response."""
    began = time.monotonic()
    server.request("GET", "/")
    answer = server.getresponse()
    text = answer.read().decode()
    answers[text.strip() if answer.status == 200 else str(answer.status)] += 1
    waits.append(time.monotonic() - began)


def run_client(address: str, keeps: bool) -> None:
    """Run one client."""
    server = http.client.HTTPConnection(address, timeout=10)
    due = time.monotonic()
    for _turn in range(round(LONGEST / PAUSE)):
        due += PAUSE
        if ended.wait(max(0.0, due - time.monotonic())):
            return
        try:
            if server.sock is not None:
                try:
                    get(server)
                    continue
                except ConnectionError as error:
                    closed.append(repr(error))
                    server.close()
            get(server)
        except (OSError, http.client.HTTPException) as error:
            lost.append(f"{time.strftime('%X')} {error!r}")
            server.close()
        if not keeps:
            server.close()


threads = [threading.Thread(target=run_client, args=(sys.argv[1], bool(n % 2))) for n in range(CLIENTS)]
for thread in threads:
    thread.start()
sys.stdin.read()
ended.set()
for thread in threads:
    thread.join()
print(json.dumps({"answers": answers, "closed": len(closed), "lost": lost, "slowest": round(max(waits), 2)}))
