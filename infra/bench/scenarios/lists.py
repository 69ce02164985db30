"""Measures the processor time of a page with few buckets and with many, and counts the replicas that the pages wake.

  infra/bench/run.py lists [--buckets 64,1024] [--records 20000] [--files 5000] [--rounds 3]

Each number of buckets gets a store of three datacenters. Its files are spread over 100 directories. The stores take turns while their buckets
sleep. The first round warms up, and the figures are the medians of the others, for all three processes and without their idle cost. Needs boto3.
"""
import argparse, concurrent.futures, contextlib, http.client, itertools, json, os, statistics, sys, time, urllib.parse, urllib.request

os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
import boto3, botocore.config

from scenarios.idle import count_awake
from servers import Store, temporary_store, workspace

KEY, SECRET = "benchmark", "benchmark-secret-of-loopback"
PAGE = 100


def send(method: str, url: str, body: object) -> None:
    urllib.request.urlopen(urllib.request.Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"}, method=method)).close()


def fill(store: Store, records: int, files: int) -> dict[str, tuple[str, bytes]]:
    """Writes the records and files. Returns the URL of each kind of page, and a text that each of its entries has."""
    base = f"{store.address}/v1"
    config = botocore.config.Config(signature_version="s3v4", s3={"addressing_style": "path"})
    endpoint = f"http://127.0.0.1:{store.port + 31}"
    s3 = boto3.client("s3", endpoint_url=endpoint, aws_access_key_id=KEY, aws_secret_access_key=SECRET, region_name="us-east-1", config=config)
    s3.create_bucket(Bucket="lists")
    for first in range(0, records, 500):
        send("POST", f"{base}/batch/put", {"puts": [{"key": f"key-{i:08}", "text": "v" * 100} for i in range(first, min(first + 500, records))]})
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        list(pool.map(lambda i: send("PUT", f"{base}/files/lists/dir-{i % PAGE:03}/{i}", i), range(files)))
    urllib.request.urlopen(f"{base}/count").close()  # Loads the buckets that got no key.
    signed = s3.generate_presigned_url("list_objects_v2", {"Bucket": "lists", "Delimiter": "/", "MaxKeys": PAGE})
    return {
        "100 records": (f"{base}/kv?limit={PAGE}&values=true", b'"key-'),
        "100 directories": (f"{base}/files?prefix=lists/dir&delimiter=/&limit={PAGE}", b"/dir-"),
        "100 directories through S3": (signed, b">dir-"),
    }


def measure(store: Store, url: str, entry: bytes, seconds: float, idle_share: float) -> float:
    """Returns the milliseconds of processor time for one page."""
    parts, pages, used, start = urllib.parse.urlsplit(url), 0, store.processor_seconds(), time.monotonic()
    with contextlib.closing(http.client.HTTPConnection(parts.netloc)) as connection:
        while (elapsed := time.monotonic() - start) < seconds:
            connection.request("GET", f"{parts.path}?{parts.query}")
            if (body := connection.getresponse().read()).count(entry) < PAGE:
                sys.exit(f"{parts.path} returned no full page: {body[:300]!r}")
            pages += 1
    return (store.processor_seconds() - used - idle_share * elapsed) * 1000 / pages


def wait_for_sleep(store: Store) -> float:
    """Returns the share of a core that the sleeping store uses."""
    deadline = time.monotonic() + 120
    while awake := count_awake(store):
        if time.monotonic() > deadline:
            sys.exit(f"{awake} replicas do not sleep.")
        time.sleep(2)
    used = store.processor_seconds()
    time.sleep(3)
    return (store.processor_seconds() - used) / 3


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter, allow_abbrev=False)
    parser.add_argument("--buckets", type=lambda text: [int(count) for count in text.split(",")], default=[64, 1024])
    for name, default in {"records": 20_000, "files": 5000, "rounds": 3, "seconds": 2}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--first-port", type=int, default=16700, help="a multiple of 10")
    args = parser.parse_args()
    with workspace() as programs, contextlib.ExitStack() as stack:
        stores = []
        for port, buckets in zip(itertools.count(args.first_port, 40), args.buckets):
            flags = ["--buckets", str(buckets), "--s3", f"127.0.0.1:{port // 10 + 3}{{}}", "--s3-key", f"{KEY}:{SECRET}"]
            stores.append(stack.enter_context(temporary_store(programs, port, *flags)))
        pages = [fill(store, args.records, args.files) for store in stores]
        turns = list(zip(stores, pages, map(wait_for_sleep, stores)))
        print("| page |", *(f"{buckets} buckets, ms |" for buckets in args.buckets), "ratio | replicas awake |")
        for kind in pages[0]:
            rounds = [[measure(store, *urls[kind], args.seconds, idle) for store, urls, idle in turns] for _ in range(args.rounds + 1)]
            costs = [statistics.median(column) for column in zip(*rounds[1:])]
            print(f"| {kind} |", *(f"{cost:.2f} |" for cost in costs), f"{costs[-1] / costs[0]:.1f} | {sum(map(count_awake, stores))} |", flush=True)
