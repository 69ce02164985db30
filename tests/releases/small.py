"""A small store of one datacenter, for the kinds of storage that compress badly: PostgreSQL rows and encrypted data.
usage: small.py early|late|check PORT. check prints "all there", or what differs, and exits 1.

Run early with `--write-buffer 64KiB`, so that its data is in sorted tables and snapshots. Run late after a restart without it, so that its data stays in the log."""
import base64, hashlib, http.client, json, sys, time, urllib.parse

MODE, PORT = sys.argv[1], int(sys.argv[2])
KEYSPACES = {'default': None, 'fixed': {'buckets': 2}, 'grown': {}}


def call(method, path, body=None):
    for _ in range(30):
        c = http.client.HTTPConnection('127.0.0.1', PORT, timeout=90)
        c.request(method, path, json.dumps(body) if isinstance(body, dict) else body, {'orleansstore-timeout': '60000'})
        r = c.getresponse(); status, data = r.status, r.read(); c.close()
        if status != 503: break
        time.sleep(1)
    assert status < 300, (method, path, status, data[:300])
    return data

def space(name): return '/v1/keyspaces/' + name
def noise(seed, size): return hashlib.shake_128(seed.encode()).digest(size)

def records(stage):   # None deletes a record.
    if stage == 'early': return {f'key/{i:03}': f'early {i} ' * 30 for i in range(300)}
    return {f'key/{i:03}': f'late {i}' if i % 20 else None for i in range(0, 400, 10)}

def files(stage): return {f'{stage}/inline': noise(stage, 100), f'{stage}/block': noise(stage, 20_000) + bytes(1_000_000)}

def write(stage):
    steps = [{'put': {'key': k, 'text': v}} if v else {'delete': {'key': k}} for k, v in records(stage).items()]
    for name in KEYSPACES:
        for i in range(0, len(steps), 50): call('POST', space(name) + '/txn', {'then': steps[i:i + 50]})
    for path, content in files(stage).items(): call('PUT', '/v1/files/' + path, content)

def early():
    for name in ('fixed', 'grown'): call('PUT', space(name), KEYSPACES[name])
    write('early')
    for name in KEYSPACES:
        shape = json.loads(call('GET', space(name)))
        for n in range(shape.get('bucketsInUse', shape['buckets'])): call('POST', f'{space(name)}/buckets/{n}/snapshot')

def check():
    want = {k: v for k, v in (records('early') | records('late')).items() if v}
    wrong = [path for stage in ('early', 'late') for path, content in files(stage).items() if call('GET', '/v1/files/' + path) != content]
    for name in KEYSPACES:
        items = json.loads(call('GET', space(name) + '/kv?limit=1000&values=true'))['items']
        if {urllib.parse.unquote(i['key']): base64.b64decode(i['value']).decode() for i in items} != want: wrong.append('the records of ' + name)
    print('\n'.join(wrong) or 'all there')
    sys.exit(bool(wrong))

{'early': early, 'late': lambda: write('late'), 'check': check}[MODE]()
