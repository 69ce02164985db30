"""Measures large files and repair on three processes of the Orleans engine.

  infra/bench/run.py files large [--gib N]      one file up and down through silos that are limited to 512 MB, beside puts of records
  infra/bench/run.py files repair [--gib N]     flips bytes in the blocks of one datacenter and wipes another, while files are written and read

It stops with an error if any read fails or returns wrong bytes. --bin names a folder with a published copy of the server in silo/; by default it is published now.
"""
import argparse, contextlib, http.client, itertools, json, os, pathlib, random, re, shutil, statistics, tempfile, threading, time, urllib.parse, zlib
from concurrent.futures import ThreadPoolExecutor

from servers import Store, publish

MIB = 1 << 20
FILE_MIB = 16
NOISE = os.urandom(2 * MIB)


def connect(address):
    return http.client.HTTPConnection(urllib.parse.urlsplit(address).netloc, timeout=60)


def send(connection, method, path, body=None):
    connection.request(method, path, body)
    response = connection.getresponse()
    if response.status >= 300:
        raise RuntimeError(f"{method} {path}: {response.status} {response.read().decode()}")
    return response


def pieces(path, mib):
    """Yields the incompressible bytes of a file, one MiB at a time. They depend on the path and the position."""
    return (NOISE[start:start + MIB] for start in (zlib.crc32(f"{path} {number}".encode()) % MIB for number in range(mib)))


def upload(address, path, mib):
    send(connect(address), "PUT", f"/v1/files/{path}", pieces(path, mib)).read()


def download(address, path, mib):
    response = send(connect(address), "GET", f"/v1/files/{path}")
    if any(response.read(MIB) != piece for piece in pieces(path, mib)) or response.read():
        raise RuntimeError(f"{path} has wrong bytes.")


@contextlib.contextmanager
def meanwhile(step):
    """Repeats a step on another thread, and collects its results."""
    results, done = [], threading.Event()

    def repeat():
        while not done.is_set():
            results.append(step())

    with ThreadPoolExecutor() as pool:
        work = pool.submit(repeat)
        try:
            yield results
        finally:
            done.set()
        work.result()


def large(store, gib):
    connection, keys = connect(store.address), itertools.count()

    def put_record():
        time.sleep(0.005)
        began = time.monotonic()
        send(connection, "PUT", f"/v1/kv/key-{next(keys) % 1000}", bytes(256)).read()
        return (time.monotonic() - began) * 1000

    phases = [("warm-up", lambda: time.sleep(20)), ("idle", lambda: time.sleep(15))]
    phases += [(name, lambda move=move: move(store.address, "large", gib * 1024)) for name, move in (("upload", upload), ("download", download))]
    for name, phase in phases:
        began = time.monotonic()
        with meanwhile(put_record) as latencies:
            phase()
        rate = f", {gib * 1024 / (time.monotonic() - began):.0f} MiB/s" if name.endswith("load") else ""
        print(f"{name}: puts of records p50 {statistics.median(latencies):.1f} ms, p99 {statistics.quantiles(latencies, n=100)[98]:.1f} ms{rate}", flush=True)
    peaks = (int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{process.pid}/status").read_text())[1]) // 1024 for process in store.processes)
    print("peak resident memory in MiB:", *peaks)


def repair(store, gib):
    paths = [f"file-{number}" for number in range(gib * 1024 // FILE_MIB)]
    for path in paths:
        upload(store.address, path, FILE_MIB)

    def has_three_copies(path):
        blocks = json.load(send(connect(store.address), "GET", f"/v1/files/{path}?blocks=true"))["blocks"]
        return all(sum(not copy.get("damaged") and copy["disk"] not in wiped for copy in block["copies"]) == 3 for block in blocks)

    def await_three_copies(lacking):
        while lacking := [path for path in lacking if not has_three_copies(path)]:
            time.sleep(0.5)

    def write_and_read():
        download(store.address, random.choice(paths), FILE_MIB)
        upload(store.addresses[1], "busy", 1)
        time.sleep(0.1)

    wiped = set()
    await_three_copies(paths)
    blocks = json.load(send(connect(store.address), "GET", f"/v1/files/{paths[0]}?blocks=true"))["blocks"]
    copies = [file for file in pathlib.Path(f"data-{store.name}/dc1").rglob("*") if file.is_file() and "blocks" in file.parts and file.stat().st_size > MIB]
    damaged = random.sample(copies, len(copies) // 10)
    for file in damaged:
        with open(file, "r+b") as copy:
            position = copy.seek(random.randrange(MIB // 2, MIB))
            byte = copy.read(1)[0]
            copy.seek(position)
            copy.write(bytes([byte ^ 1]))
    with meanwhile(write_and_read) as rounds:
        began = time.monotonic()
        store.processes[2].kill()
        store.processes[2].wait()
        shutil.rmtree(f"data-{store.name}/dc3")
        wiped = {copy["disk"] for copy in blocks[0]["copies"] if copy["datacenter"] == "dc3"}
        store.processes[2] = store.start(2)
        for path in paths:
            download(store.address, path, FILE_MIB)
        await_three_copies(paths)
        seconds = time.monotonic() - began
    print(f"{gib} GiB, {len(damaged)} damaged copies in dc1, dc3 wiped: three good copies after {seconds:.0f} s; {len(rounds) + len(paths)} reads were right")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("case", choices=["large", "repair"])
    parser.add_argument("--gib", type=int, help="default: 10 for large, 1 for repair")
    parser.add_argument("--first-port", type=int, default=15900)
    parser.add_argument("--bin", type=lambda path: pathlib.Path(path).resolve())
    args = parser.parse_args()
    case, gib, flags = (large, 10, ["--memory-limit", "512M"]) if args.case == "large" else (repair, 1, [])
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        server = (args.bin or publish(pathlib.Path(folder))) / "silo" / "OrleansStore.Silo"
        with contextlib.closing(Store("store", server, args.first_port, flags)) as store:
            store.wait_until_ready()
            case(store, args.gib or gib)
