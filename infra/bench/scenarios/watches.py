"""Measures watches: how soon a change is seen in another datacenter, and what idle ones cost.

  infra/bench/run.py watches [--rate N] [--seconds S] [--idle N] [--crowd N] [--first-port P]

Three processes of one datacenter each, on loopback. Puts go to dc1 at a steady rate; one watch of all their keys goes through dc3. A change counts from when its put was sent. Then so many
watches of one key each are opened at dc3 of a new store, and rest; and as many as --crowd says watch one key through all datacenters, and count from when it is put until the last of them has read the change. Memory is the resident set after that, less that before, and so is the processor time of half a minute.
"""
import argparse, asyncio, json, resource, sys, time
from base64 import b64decode

from servers import temporary_store, workspace


async def open_watch(port, query):
    reader, writer = await asyncio.open_connection("127.0.0.1", port, limit=1 << 20)
    writer.write(f"GET /v1/watch?{query} HTTP/1.0\r\nHost: localhost\r\nAccept: application/x-ndjson\r\n\r\n".encode())
    status = await reader.readline()
    if b" 200 " not in status:
        sys.exit(f"a watch is refused: {status.decode()}{(await reader.read(2000)).decode()}")
    while b'"open"' not in await reader.readline():
        pass
    return reader, writer


async def put_steadily(port, worker, workers, rate, end, took, key=None):
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    due = time.perf_counter() + worker / rate
    number = worker
    while due < end:
        await asyncio.sleep(max(0, due - time.perf_counter()))
        sent = time.perf_counter()
        value = f"{sent:.6f}"
        writer.write(f"PUT /v1/kv/{key or f'bench/{number % 5000}'} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(value)}\r\n\r\n{value}".encode())
        status, length = await reader.readline(), 0
        while (line := await reader.readline()) != b"\r\n":
            if line.lower().startswith(b"content-length:"):
                length = int(line.split(b":")[1])
        await reader.readexactly(length)
        if b" 20" not in status:
            sys.exit(f"a put failed: {status.decode()}")
        took.append(time.perf_counter() - sent)
        number += workers
        due += workers / rate


async def read_changes(reader, seen):
    while line := await reader.readline():
        now = time.perf_counter()
        if line.startswith(b'{"event":"change"'):
            seen += [now - float(b64decode(change["value"])) for change in json.loads(line)["changes"]]


def describe(name, times):
    times.sort()
    at = lambda part: 1000 * times[int(part * (len(times) - 1))]
    print(f"{name}: {len(times)}, p50 {at(0.5):.1f} ms, p99 {at(0.99):.1f} ms, longest {times[-1] * 1000:.0f} ms", flush=True)


async def measure_delay(store, rate, seconds):
    reader, writer = await open_watch(store.port + 3, "prefix=bench/")
    workers, seen, took = 32, [], []
    reading = asyncio.create_task(read_changes(reader, seen))
    for round_ in ("warm-up", "measured"):
        seen.clear(), took.clear()
        end = time.perf_counter() + seconds
        await asyncio.gather(*(put_steadily(store.port + 1, worker, workers, rate, end, took) for worker in range(workers)))
        await asyncio.sleep(1)
    if len(seen) != len(took):
        sys.exit(f"{len(took)} puts, {len(seen)} changes")
    describe("puts through dc1, answered", took)
    describe("the same, seen by a watch through dc3", seen)
    reading.cancel()
    writer.close()


async def measure_idle(store, count):
    (memory, start), watches = store.usage(3), []
    await asyncio.sleep(30)
    _, rest = store.usage(3)
    began = time.perf_counter()
    for first in range(0, count, 200):
        watches += await asyncio.gather(*(open_watch(store.port + 3, f"key=idle/{number}") for number in range(first, min(count, first + 200))))
    opened = time.perf_counter() - began
    await asyncio.sleep(20)
    after, before = store.usage(3)
    await asyncio.sleep(30)
    _, processor = store.usage(3)
    print(f"{count} idle watches: opened in {opened:.1f} s, {(after - memory) / count / 1024:.1f} KiB each, {(processor - before - rest + start) / 30 * 100:.1f} % of a core more than without them", flush=True)
    for _, writer in watches:
        writer.close()


async def measure_crowd(store, count):
    """How long it takes until everybody who watches a key has read one change of it. This program reads them one after the other, which is a good part of it."""
    watches, seen, changed = [], 0, asyncio.Event()
    for first in range(0, count, 200):
        watches += await asyncio.gather(*(open_watch(store.port + 1 + number % 3, "key=crowd") for number in range(first, min(count, first + 200))))

    async def read(reader):
        nonlocal seen
        while line := await reader.readline():
            if line.startswith(b'{"event":"change"'):
                seen += 1
                if seen == count:
                    changed.set()

    reading = asyncio.gather(*(read(reader) for reader, _ in watches))
    took = []
    for _ in range(10):
        await asyncio.sleep(2)
        seen = 0
        changed.clear()
        sent = time.perf_counter()
        await put_steadily(store.port + 1, 0, 1, 0.001, sent + 1, [], "crowd")
        await asyncio.wait_for(changed.wait(), 30)
        took.append(time.perf_counter() - sent)
    took.sort()
    print(f"one put, read by all of {count} watches of its key: after {took[len(took) // 2]:.2f} s, at worst {took[-1]:.2f} s", flush=True)
    for _, writer in watches:
        writer.close()
    await reading


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rate", type=int, default=1000, help="puts a second; 0 skips this part")
    parser.add_argument("--seconds", type=int, default=15)
    parser.add_argument("--idle", type=int, default=10000, help="idle watches; 0 skips this part")
    parser.add_argument("--crowd", type=int, default=10000, help="watches of one key; 0 skips this part")
    parser.add_argument("--first-port", type=int, default=15300)
    arguments = parser.parse_args()
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    with workspace() as programs:
        for measure, *sizes in ((measure_delay, arguments.rate, arguments.seconds), (measure_idle, arguments.idle), (measure_crowd, arguments.crowd)):
            if sizes[0]:
                with temporary_store(programs, arguments.first_port) as store:
                    asyncio.run(measure(store, *sizes))
