"""http-client.py ADDRESS PORT...: sends HTTP requests to a VIP.

The client opens a new connection to each port every 20 ms. It prints a line when it has begun, and JSON when its
standard input ends.
"""

import asyncio
import json
import sys
import time
from typing import Dict, List, Tuple

INTERVAL_S = 0.02
# The kernel would repeat a lost SYN after a second, which would hide the loss.
TIMEOUT_S = 0.9


async def send_request(address: str, port: int) -> bool:
    reader, writer = await asyncio.open_connection(address, port)
    try:
        writer.write(b"GET / HTTP/1.0\r\n\r\n")
        return b" 200 " in await reader.readline()
    finally:
        writer.close()


async def time_request(address: str, port: int) -> Tuple[float, bool]:
    began = time.monotonic()
    try:
        return began, await asyncio.wait_for(send_request(address, port), TIMEOUT_S)
    except (OSError, asyncio.TimeoutError):
        return began, False


def summarize(port: int, results: List[Tuple[float, bool]]) -> Dict[str, object]:
    gaps = []  # type: List[List[int]]
    was_failing = False
    clock_offset_s = time.time() - time.monotonic()
    for began, succeeded in results:
        if not succeeded:
            began_ms = round((began + clock_offset_s) * 1000)
            if not was_failing:
                gaps.append([began_ms, began_ms])
            gaps[-1][1] = began_ms + round(INTERVAL_S * 1000)
        was_failing = not succeeded
    failed = sum(not succeeded for _, succeeded in results)
    lengths_ms = [end - start for start, end in gaps]
    times = {"longestGapMs": max(lengths_ms, default=0), "failedMs": sum(lengths_ms), "gaps": gaps}
    return {"port": port, "sent": len(results), "failed": failed, **times}


async def ask(address: str, ports: List[int]) -> None:
    ended = asyncio.get_running_loop().run_in_executor(None, sys.stdin.read)
    tasks = {port: [] for port in ports}  # type: Dict[int, List[asyncio.Task[Tuple[float, bool]]]]
    print("ready", flush=True)
    while not ended.done():
        for port in ports:
            tasks[port].append(asyncio.ensure_future(time_request(address, port)))
        await asyncio.sleep(INTERVAL_S)
    print(json.dumps([summarize(port, await asyncio.gather(*tasks[port])) for port in ports]))


asyncio.run(ask(sys.argv[1], [int(port) for port in sys.argv[2:]]))
