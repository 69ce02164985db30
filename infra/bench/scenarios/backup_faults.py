"""Takes a backup every 10 s while `ostore verify` injects all its faults at 80 ms, and then restores backups into a new store. Needs root, as some faults do.

Callers move money between the accounts of a keyspace, and each transfer also puts a key of its own. Every restored backup must keep the sum, agree with
these keys, and hold each transfer that was acknowledged before its run began.

The faults of single silos need --silos 2, which rules out the fault replace. The fault relocate runs only alone.
"""
import argparse, base64, contextlib, datetime, http.client, itertools, json, pathlib, random, subprocess, sys, threading, time

from scenarios.frequent_backups import serve
from servers import run, until, workspace

ACCOUNTS, BALLAST, CALLERS = 50, 5000, 4


def call(method: str, path: str, body: object) -> bool:
    """Calls any server that was ever started, and returns whether it has succeeded."""
    with contextlib.closing(http.client.HTTPConnection(random.choice(pathlib.Path("addresses").read_text().split()), timeout=3)) as connection:
        try:
            connection.request(method, f"/v1/{path}", json.dumps(body))
            return connection.getresponse().status < 300
        except (OSError, http.client.HTTPException):
            return False


def transfer(caller: int, acknowledged: dict[str, float], stop: threading.Event) -> None:
    for number in itertools.takewhile(lambda _: not stop.wait(0.1), itertools.count()):
        key, (source, target) = f"transfer/{caller}/{number}", random.sample(range(ACCOUNTS), 2)
        steps = [{"increment": {"key": f"account/{account}", "by": by}} for account, by in ((source, -1), (target, 1))]
        if call("POST", "keyspaces/ledger/txn", {"then": [*steps, {"put": {"key": key, "text": f"{source} {target}"}}]}):
            acknowledged[key] = time.time()


def prepare() -> None:
    until("the keyspace", lambda: call("PUT", "keyspaces/ledger", {"buckets": 4}))

    # A bucket gets layers only while they are smaller than its whole copy.
    for first in range(0, BALLAST, 100):
        puts = [{"put": {"key": f"ballast/{number}", "text": "x"}} for number in range(first, first + 100)]
        until("the ballast", lambda: call("POST", "keyspaces/ledger/txn", {"then": puts}))
    until("the schedule", lambda: call("PUT", "backup-schedules/main", {"every": "10s", "keep": "24h"}))


def check(backup: str, records: dict[str, str], acknowledged: dict[str, float]) -> int:
    began = datetime.datetime.fromisoformat(backup.split("-")[0]).timestamp()
    if missing := [key for key, at in acknowledged.items() if at < began and key not in records]:
        sys.exit(f"{backup} lacks {missing}.")
    transfers = [value.split() for key, value in records.items() if key.startswith("transfer/")]
    for account in map(str, range(ACCOUNTS)):
        if int(records.get(f"account/{account}", 0)) != sum((target == account) - (source == account) for source, target in transfers):
            sys.exit(f"In {backup}, the balance of account {account} does not agree with the transfers.")
    return len(transfers)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, default in ("minutes", 20), ("restores", 20), ("rate", 100), ("silos", 1), ("first-port", 16400):
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--faults", default="all", help="as for ostore verify")
    args = parser.parse_args()
    with workspace() as programs:
        folder, server, stop = pathlib.Path.cwd(), pathlib.Path("server"), threading.Event()
        acknowledged: dict[str, float] = {}
        server.write_text(
            f'#!/bin/sh\nfor word; do [ "$last" = --http ] && echo "$word" >>"{folder}/addresses"; last=$word; done\n'
            f'exec "{programs}/silo/OrleansStore.Silo" "$@" --backup-target "main=file:{folder}/backups-faults"\n')
        server.chmod(0o755)
        command = ["verify", "--silo", "server", "--delay", "40ms", "--duration", f"{args.minutes}m", "--rate", f"{args.rate}", "--recovery", "60s"]
        with subprocess.Popen([programs / "cli" / "ostore", *command, "--faults", args.faults, "--silos", f"{args.silos}"]) as verify:
            prepare()
            callers = [threading.Thread(target=transfer, args=(caller, acknowledged, stop), daemon=True) for caller in range(CALLERS)]
            for caller in callers:
                caller.start()
        stop.set()
        with serve("faults", programs, args.first_port) as session:
            backups = [backup for backup in session.list_backups() if backup["consistent"] and "ledger" in backup["keyspaces"] and "omissions" not in backup]
            if len(backups) < args.restores:
                sys.exit(f"Only {len(backups)} complete backups were taken.")
            for number in range(args.restores):
                backup = backups[(number + 1) * len(backups) // args.restores - 1]["id"]
                session.perform("restores", {"backup": backup, "keyspace": "ledger", "as": f"copy{number}", "defaultPlacement": True})
                lines = map(json.loads, run(*session.ostore, "--keyspace", f"copy{number}", "export").splitlines())
                count = check(backup, {line["key"]: base64.b64decode(line["value"]).decode() for line in lines if "key" in line}, acknowledged)
                print(f"{backup} is right, with {count} transfers.", flush=True)
        layered = sum(path.read_bytes()[4] == 3 for path in folder.glob("backups-faults/*/manifests/*"))
        print(f"{len(backups)} complete backups were taken, and {layered} have layers. {len(acknowledged)} transfers were acknowledged.")
        sys.exit(verify.returncode)
