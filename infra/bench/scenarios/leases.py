"""Measures what it costs to keep leases alive.

  infra/bench/run.py leases [--leases N] [--every S] [--together N] [--seconds S] [--first-port P]

Three processes of one datacenter each, on loopback. So many leases are made through all of them, and each is kept alive at the interval given, spread evenly over it: as many with one request as
--together says, which is what the client library does with those of a process. The processor time is that of the three processes together while they do so, and before, at rest.
"""
import argparse, asyncio, json, sys, time

from servers import temporary_store, workspace

CONNECTIONS = 8


async def ask(connection, verb, path, body=""):
    reader, writer = connection
    writer.write(f"{verb} {path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    status, length = await reader.readline(), 0
    while (line := await reader.readline()) != b"\r\n":
        if line.lower().startswith(b"content-length:"):
            length = int(line.split(b":")[1])
    answer = await reader.readexactly(length)
    if b" 20" not in status:
        sys.exit(f"{verb} {path}: {status.decode()}{answer.decode()}")
    return json.loads(answer)


async def grant(connection, count, time_to_live):
    return [(await ask(connection, "POST", "/v1/leases", json.dumps({"ttl": f"{time_to_live}s"})))["lease"] for _ in range(count)]


async def keep(connection, leases, every, end, together, took):
    due = time.perf_counter()
    parts = [leases[i:i + together] for i in range(0, len(leases), together)]
    while due < end:
        for part in parts:
            await asyncio.sleep(max(0, due - time.perf_counter()))
            sent = time.perf_counter()
            answers = [await ask(connection, "POST", f"/v1/leases/{part[0]}/keep-alive")] if together == 1 else (await ask(connection, "POST", "/v1/leases/keep-alive", json.dumps({"leases": part})))["leases"]
            for answer in answers:
                if not answer["remaining"]:
                    sys.exit(f"the lease {answer['lease']} has ended")
            took.append(time.perf_counter() - sent)
            due += every / len(parts)


async def measure(store, count, every, together, seconds):
    processor = lambda: sum(store.usage(number)[1] for number in (1, 2, 3))
    before, began = processor(), time.perf_counter()
    await asyncio.sleep(seconds)
    print(f"at rest: {100 * (processor() - before) / (time.perf_counter() - began):.1f} % of a core in all three processes", flush=True)
    connections = [await asyncio.open_connection("127.0.0.1", store.port + 1 + i % 3) for i in range(CONNECTIONS)]
    began = time.perf_counter()
    leases = await asyncio.gather(*(grant(connection, count // CONNECTIONS, 3 * every) for connection in connections))
    print(f"{count} leases made in {time.perf_counter() - began:.1f} s", flush=True)
    took, end = [], time.perf_counter() + every + seconds
    keeping = asyncio.gather(*(keep(connection, each, every, end, together, took) for connection, each in zip(connections, leases)))
    await asyncio.sleep(every)
    took.clear()
    before, began = processor(), time.perf_counter()
    await asyncio.sleep(seconds)
    used, passed, kept = processor() - before, time.perf_counter() - began, sorted(took)
    await keeping
    print(f"{len(kept) / passed:.0f} requests a second, p50 {1000 * kept[len(kept) // 2]:.1f} ms: {100 * used / passed:.1f} % of a core in all three processes", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--leases", type=int, default=10000)
    parser.add_argument("--every", type=int, default=10, help="seconds between two keep-alives of a lease")
    parser.add_argument("--together", type=int, default=1000, help="leases that one request keeps")
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--first-port", type=int, default=15400)
    arguments = parser.parse_args()
    with workspace() as programs, temporary_store(programs, arguments.first_port) as store:
        asyncio.run(measure(store, arguments.leases, arguments.every, arguments.together, arguments.seconds))
