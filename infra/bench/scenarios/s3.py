"""Compares files through S3 with Garage and SeaweedFS (three copies), and with MinIO (one process with two data shards and one of parity).

  infra/bench/run.py s3 [--rounds R] [--systems A,B] [--bin DIR] [--first-port P] [--measure PROGRAM]

The systems take turns on loopback. A turn sends and fetches 256 MiB of random bytes with curl, and then puts and gets
objects of 4 KiB with wrk on 16 connections for 2 s. The first round warms up, and the figures are the medians and ranges of the others.
All URLs are signed in advance.

Needs curl, wrk, boto3, garage, weed and minio.
--bin names a folder with published copies of the server and the command line in silo/ and cli/; by default they are published now.
--measure runs another program for each turn instead, with the endpoint, the key, the secret and the process ids as arguments.
"""
import argparse, contextlib, filecmp, json, os, pathlib, re, statistics, subprocess, tempfile

os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
import boto3, botocore.config

from servers import Servers, Store, publish, run, until

KEY, SECRET = "GK" + "0" * 24, "5" * 64  # Garage accepts only this form.
LARGE_MIB, SMALL_KEYS = 256, 8_000
SCRIPT = """
local urls, sent, method, body = {}, 0
function init(args)
  for line in io.lines("urls") do urls[#urls + 1] = line end
  method = args[1]
  body = method == "PUT" and io.open("small", "rb"):read("*a") or nil
end
function request() sent = sent % #urls + 1 return wrk.format(method, urls[sent], nil, body) end
"""


def start_store(programs, port, datacenters):
    flags = ["--s3", f"127.0.0.1:{port // 10 + 3}{{}}", "--s3-key", f"{KEY}:{SECRET}"]
    return Store(f"store{datacenters}-", programs / "silo" / "OrleansStore.Silo", port, flags, datacenters=datacenters), port + 31


def start_seaweedfs(port):
    identity = {"name": KEY, "credentials": [{"accessKey": KEY, "secretKey": SECRET}], "actions": ["Admin", "Read", "Write", "List"]}
    pathlib.Path("identities.json").write_text(json.dumps({"identities": [identity]}))
    local, master = ["-ip=127.0.0.1", "-ip.bind=127.0.0.1"], f"127.0.0.1:{port}"
    commands = [["weed", "master", *local, f"-port={port}", "-mdir=master", "-defaultReplication=002", "-volumeSizeLimitMB=1024", "-telemetry=false"]]
    for i in (1, 2, 3):
        os.mkdir(f"volume{i}")
        commands.append(["weed", "volume", *local, f"-port={port + i}", f"-dir=volume{i}", "-max=100", f"-mserver={master}"])
    s3 = ["-s3", f"-s3.port={port + 5}", "-s3.port.iceberg=0", "-s3.config=identities.json"]
    commands.append(["weed", "filer", *local, f"-port={port + 4}", f"-master={master}", *s3])
    return Servers("seaweedfs", commands, [f"http://127.0.0.1:{port + i}/status" for i in (1, 2, 3, 5)]), port + 5


def start_garage(port: int) -> tuple[Servers, int]:
    commands = [["garage", "-c", f"garage{i}.toml"] for i in range(3)]
    for i, command in enumerate(commands):
        settings = {
            "metadata_dir": f"garage{i}/meta", "data_dir": f"garage{i}/data", "replication_factor": 3, "metadata_fsync": True, "data_fsync": True,
            "rpc_secret": SECRET, "rpc_bind_addr": f"127.0.0.1:{port + 3 + i}", "rpc_public_addr": f"127.0.0.1:{port + 3 + i}",
            "s3_api.s3_region": "us-east-1", "s3_api.api_bind_addr": f"127.0.0.1:{port + i}"}
        pathlib.Path(command[-1]).write_text("".join(f"{name} = {json.dumps(value)}\n" for name, value in settings.items()))
    with contextlib.ExitStack() as failure:
        servers = failure.enter_context(contextlib.closing(Servers("garage", [[*each, "server"] for each in commands], [], {"RUST_LOG": "error"})))
        for i, command in enumerate(commands):
            until("Garage", lambda: subprocess.run([*command, "status"], capture_output=True).returncode == 0)
            node = run(*command, "node", "id", "-q")
            if i > 0:
                run(*commands[0], "node", "connect", node)
            run(*commands[0], "layout", "assign", "-z", f"dc{i}", "-c", "20G", node[:16])
        run(*commands[0], "layout", "apply", "--version", "1")
        until("a key in Garage", lambda: subprocess.run([*commands[0], "key", "import", "--yes", KEY, SECRET], capture_output=True).returncode == 0)
        run(*commands[0], "key", "allow", "--create-bucket", KEY)
        failure.pop_all()
    return servers, port


def start_minio(port):
    # MINIO_CI_CD lets the three folders share a device.
    environment = {"MINIO_ROOT_USER": KEY, "MINIO_ROOT_PASSWORD": SECRET, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off", "MINIO_CI_CD": "1"}
    command = ["minio", "server", "--quiet", "--address", f"127.0.0.1:{port}", os.path.abspath("data-minio{1...3}")]
    return Servers("minio", [command], [f"http://127.0.0.1:{port}/minio/health/cluster"], environment), port


def measure(endpoint, bucket):
    """Returns MiB/s up and down, and puts and gets per second."""
    config = botocore.config.Config(signature_version="s3v4", s3={"addressing_style": "path"}, proxies={})
    s3 = boto3.client("s3", endpoint_url=endpoint, aws_access_key_id=KEY, aws_secret_access_key=SECRET, region_name="us-east-1", config=config)
    s3.create_bucket(Bucket=bucket)
    s3.put_object(Bucket=bucket, Key="large", Body=bytes(1 << 20))

    def url(verb, key):
        return s3.generate_presigned_url(f"{verb}_object", {"Bucket": bucket, "Key": key})

    def transfer(*arguments):
        return LARGE_MIB / float(run("curl", "-sSf", "--noproxy", "*", "-w", "%{time_total}", *arguments))

    def load(verb, keys):
        pathlib.Path("urls").write_text("".join(url(verb, key).removeprefix(endpoint) + "\n" for key in keys))
        report = run("wrk", "-t1", "-c16", "-d2s", "--timeout", "5s", "-s", "load.lua", endpoint, "--", verb.upper())
        if re.search("Non-2xx|Socket errors", report):
            raise RuntimeError(f"{endpoint} had errors:\n{report}")
        return float(re.search(r"Requests/sec: *(\S+)", report)[1])

    up, down = transfer("-o", os.devnull, "-T", "large", url("put", "large")), transfer("-o", os.devnull, url("get", "large"))
    transfer("-o", "back", url("get", "large"))
    if not filecmp.cmp("large", "back", shallow=False):
        raise RuntimeError(f"{endpoint} returned other bytes than it was sent.")
    s3.delete_object(Bucket=bucket, Key="large")
    puts = load("put", (f"k{number}" for number in range(SMALL_KEYS)))
    # wrk breaks off its last puts, and Garage can list such an object without having its bytes.
    stored = sorted((item["Key"] for item in s3.list_objects_v2(Bucket=bucket)["Contents"]), key=lambda key: int(key[1:]))
    return up, down, puts, load("get", stored[:-32])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--first-port", type=int, default=15800, help="a multiple of 10")
    parser.add_argument("--systems", default="three-datacenters,garage,seaweedfs,minio", help="there is also one-datacenter")
    for name in ("bin", "measure"):
        parser.add_argument(f"--{name}", type=lambda path: pathlib.Path(path).resolve())
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        os.chdir(folder)
        programs, port = args.bin or publish(pathlib.Path(folder)), args.first_port
        starters = {
            "three-datacenters": lambda: start_store(programs, port, 3),
            "seaweedfs": lambda: start_seaweedfs(port + 40),
            "one-datacenter": lambda: start_store(programs, port + 50, 1),
            "garage": lambda: start_garage(port + 100),
            "minio": lambda: start_minio(port + 90),
        }
        pathlib.Path("large").write_bytes(os.urandom(LARGE_MIB << 20))
        pathlib.Path("small").write_bytes(os.urandom(4096))
        pathlib.Path("load.lua").write_text(SCRIPT)
        systems = {}
        for name in args.systems.split(","):
            servers, s3_port = starters[name]()
            stack.enter_context(contextlib.closing(servers)).wait_until_ready()
            systems[name] = servers, f"http://127.0.0.1:{s3_port}", []
        for number in range(args.rounds + 1):
            for name, (servers, endpoint, turns) in systems.items():
                # Writes that the previous system has not synced must not slow this one.
                os.sync()
                if args.measure:
                    print(f"{name}:\n{run(args.measure, endpoint, KEY, SECRET, *(str(process.pid) for process in servers.processes))}", flush=True)
                else:
                    turns.append(measure(endpoint, f"round-{number}"))
        if not args.measure:
            print("| system | MiB/s up | MiB/s down | puts/s | gets/s |\n|---|---|---|---|---|")
            for name, (_, _, turns) in systems.items():
                print(f"| {name} |", *(f"{statistics.median(column):,.0f} ({min(column):,.0f} to {max(column):,.0f}) |" for column in zip(*turns[1:])))
