"""Measures backup and restore on three processes of the Orleans engine.

  infra/bench/run.py backup [--records N]

It loads N records of 256 random bytes, backs them up, overwrites every record of one bucket, backs up again, verifies, and restores into a new store.
Each step reports its time, the processor time of all servers, and the memory of the server that grew most. It stops with an error if the restored records differ.
--bin names a folder with published copies in silo/ and cli/; by default they are published now.
"""
import argparse, base64, contextlib, hashlib, json, os, pathlib, re, subprocess, sys, tempfile, time

from servers import Store, processor_seconds, publish, run

BUCKETS = 64
# These keys share a partition key, and so a bucket. They are as many as an average bucket has.
HOT = "{hot}"


def memory(process, field):
    return int(re.search(rf"{field}:\s+(\d+)", pathlib.Path(f"/proc/{process.pid}/status").read_text())[1]) // 1024


@contextlib.contextmanager
def measured(name, store):
    for process in store.processes:
        pathlib.Path(f"/proc/{process.pid}/clear_refs").write_text("5")  # Resets the peak.
    before, processor, began = [memory(process, "VmRSS") for process in store.processes], processor_seconds(store.processes), time.monotonic()
    yield
    seconds, processor = time.monotonic() - began, processor_seconds(store.processes) - processor
    start, peak = max(zip(before, (memory(process, "VmHWM") for process in store.processes)), key=lambda pair: pair[1] - pair[0])
    print(f"{name:14} {seconds:6.1f} s, {processor:6.1f} s of processor time, memory from {start} MiB to a peak of {peak} MiB", flush=True)


def load(ostore, keys):
    with open("records.ndjson", "w") as file:
        for key in keys:
            file.write(json.dumps({"key": key, "value": base64.b64encode(os.urandom(256)).decode()}) + "\n")
    run(*ostore, "import", "records.ndjson")


def digest(ostore):
    """Returns the number of records and a hash of their keys and values."""
    count, total = 0, hashlib.sha256()
    with subprocess.Popen([*ostore, "export"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as export:
        for count, record in enumerate((line for line in map(json.loads, export.stdout) if "key" in line), 1):
            total.update(f"{record['key']} {record['value']}\n".encode())
    if export.returncode != 0:
        sys.exit("The export failed.")
    return count, total.hexdigest()


def target_bytes():
    return sum(path.stat().st_size for path in pathlib.Path("backups").rglob("*") if path.is_file())


@contextlib.contextmanager
def serve(name, folder, port):
    flags = ["--buckets", f"{BUCKETS}", "--backup-target", "main=file:backups"]
    with contextlib.closing(Store(name, folder / "silo" / "OrleansStore.Silo", port, flags)) as store:
        store.wait_until_ready()
        yield store, [folder / "cli" / "ostore", "--endpoints", store.address, "--timeout", "60s"]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--records", type=int, default=1_000_000)
    parser.add_argument("--first-port", type=int, default=16100)
    parser.add_argument("--bin", type=lambda path: pathlib.Path(path).resolve())
    args = parser.parse_args()
    hot = [f"{HOT}{number:07}" for number in range(args.records // BUCKETS)]
    with tempfile.TemporaryDirectory() as temporary:
        os.chdir(temporary)
        folder = args.bin or publish(pathlib.Path(temporary))
        with serve("source", folder, args.first_port) as (store, ostore):
            load(ostore, [*hot, *(f"key-{number:07}" for number in range(args.records - len(hot)))])
            with measured("first backup", store):
                run(*ostore, "backup", "create")
            full = target_bytes()
            load(ostore, hot)
            with measured("second backup", store):
                backup = run(*ostore, "backup", "create")
            added = target_bytes() - full
            print(f"The first backup wrote {full:,} bytes. The second wrote {added:,}, which is {100 * added / full:.1f} %.")
            with measured("verification", store):
                run(*ostore, "backup", "verify", backup)
            expected = digest(ostore)
        with serve("restored", folder, args.first_port + 50) as (store, ostore):
            with measured("restore", store):
                run(*ostore, "restore", backup)
            if digest(ostore) != expected or expected[0] != args.records:
                sys.exit("The restored records differ from the original ones.")
            print(f"All {args.records:,} restored records are correct.")
