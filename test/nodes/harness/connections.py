"""connections.py serve ADDRESS... | ask ADDRESS...: both ends of connections through a load balancer, on port 80.

A server answers each line with its own address. The client opens a connection to each address every 100 ms, and sends a line
on four that it keeps. It prints a line when the balancers know of these, and JSON when its standard input ends.
"""

import asyncio
import collections
import json
import sys

KEPT = 4


async def serve(addresses):
    async def answer(reader, writer):
        try:
            while await reader.readline():
                writer.write(writer.get_extra_info("sockname")[0].encode() + b"\n")
        except OSError:
            pass
        writer.close()

    await (await asyncio.start_server(answer, addresses, 80)).serve_forever()


async def exchange(connection, patience_s):
    """The server that answers."""
    reader, writer = connection
    writer.write(b"hello\n")
    return (await asyncio.wait_for(reader.readuntil(), patience_s)).decode().strip()


class Service:
    def __init__(self, address):
        self.address, self.sent, self.failed, self.broken = address, 0, 0, 0
        self.servers = collections.Counter()

    async def ask_once(self):
        self.sent += 1
        try:
            # The kernel would send a lost SYN again after a second.
            connection = await asyncio.wait_for(asyncio.open_connection(self.address, 80), 0.9)
            server = await exchange(connection, 0.9)
            self.servers[server] += 1
            connection[1].close()
        except (OSError, EOFError, asyncio.TimeoutError):
            self.failed += 1

    async def keep(self, ended):
        """It may wait for a failover, as TCP does."""
        try:
            connection = await asyncio.open_connection(self.address, 80)
            while not ended.done():
                await exchange(connection, 20)
                await asyncio.sleep(0.2)
            await exchange(connection, 20)
        except (OSError, EOFError, asyncio.TimeoutError):
            self.broken += 1


async def ask(addresses):
    loop = asyncio.get_running_loop()
    ended = loop.run_in_executor(None, sys.stdin.read)
    services = [Service(address) for address in addresses]
    tasks = [asyncio.ensure_future(service.keep(ended)) for service in services for _ in range(KEPT)]
    # The sync daemon tells of a connection after its third packet, within two seconds.
    await asyncio.sleep(4)
    print("ready", flush=True)
    while not ended.done():
        tasks += [asyncio.ensure_future(service.ask_once()) for service in services]
        await asyncio.sleep(0.1)
    await asyncio.gather(*tasks)
    print(json.dumps([vars(service) for service in services]))


asyncio.run({"serve": serve, "ask": ask}[sys.argv[1]](sys.argv[2:]))
