"""What format 9 added: indexes that the store maintains, jobs and schedules, the time of a lock, requests with slots, and a `default` that was restored in place.
It also has history with small and large values, in the log, in snapshots and in sorted tables.
usage: ninth.py write PORT [FACTS] --early|--late|--last, or ninth.py check PORT [FACTS] [--restored|--imported|--again]. check prints "all there", or what differs, and exits 1.

PORT is the first of three HTTP ports. FACTS (default 16ba8c3e/ninth.json) holds what the store chose: a test token, revisions, times, cursors and tokens.
All values come from this script. With a FACTS named encrypted.json, the store has only the history, in one copy and with smaller values.
Both modes need a root token in OSTORE_TOKEN, because a stored request belongs to its user.
--last kills the process SERVER amid a build.
check changes the data, so it passes once. It finalizes the upgrade and takes snapshots. After a restart, --again checks only the history.
No policy keeps history for more than 30 days, or requests for more than 10 minutes. check demands them, so the server's clock must be that close to `written` in FACTS.
Nothing else expires before November 2059."""
import base64, datetime, email.utils, hashlib, http.client, itertools, json, os, signal, sys, time, urllib.parse, uuid

MODE, PORT, *rest = [a for a in sys.argv[1:] if not a.startswith('--')]
STEP = next((a[2:] for a in sys.argv if a.startswith('--')), 'original'); ORIGINAL = STEP not in ('restored', 'imported')
PORT = int(PORT); PORTS = range(PORT, PORT + 3)
FACTS = rest[0] if rest else os.path.join(os.path.dirname(os.path.abspath(__file__)), '16ba8c3e', 'ninth.json')
ENCRYPTED = os.path.basename(FACTS) == 'encrypted.json'
facts = {} if STEP == 'early' else json.load(open(FACTS))
token = os.environ['OSTORE_TOKEN']
wrong, expired = [], []

def space(name): return '/v1/keyspaces/' + name
def quote(text): return urllib.parse.quote(text, safe='')
def same(what, got, want):
    if isinstance(want, list) and isinstance(got, list) and len(got) == len(want): got, want = [[x for x, y in zip(a, b) if x != y] for a, b in ((got, want), (want, got))]
    if isinstance(want, dict) and isinstance(got, dict): got, want = [{k: v for k, v in a.items() if k not in b or b[k] != v} for a, b in ((got, want), (want, got))]
    if got != want: wrong.append(f'{what}: {str(got)[:200]} instead of {str(want)[:200]}')

def send(method, path, body=None, headers={}, port=PORT):
    headers = {'orleansstore-timeout': '60000', **({'authorization': 'Bearer ' + token} if token else {}), **headers}
    for _ in range(30):
        c = http.client.HTTPConnection('127.0.0.1', port, timeout=90)
        c.request(method, path, json.dumps(body) if isinstance(body, (dict, list)) else body, headers)
        r = c.getresponse(); answer = r.status, r.read(); c.close()
        if r.status != 503: break
        time.sleep(1)
    send.clock = email.utils.parsedate_to_datetime(r.getheader('date')).timestamp()
    return answer

def call(method, path, body=None, headers={}, port=PORT):
    status, data = send(method, path, body, headers, port)
    assert status < 300, (method, path, status, data[:300])
    return json.loads(data) if data.strip() else None

def refusal(*request):
    status, data = send(*request); problem = json.loads(data) if status >= 400 else {}; why = problem.get('refusal', {})
    return [each for each in (problem.get('code', 'accepted'), why.get('index'), urllib.parse.unquote(why.get('holder', '')).rpartition('@doc/')[2]) if each]

def items(path, cursor=''):
    page = call('GET', path + (cursor and '&cursor=' + quote(cursor)))
    return page['items'] + (items(path, page['next']) if page['next'] else [])

def digest(data): return f'{len(data)} {hashlib.sha256(data).hexdigest()[:12]}'
def digests(listed): return {urllib.parse.unquote(i['key']): digest(base64.b64decode(i['value'])) for i in listed}
def seconds(text): return datetime.datetime.fromisoformat(text).timestamp()
def iso(moment): return datetime.datetime.fromtimestamp(moment, datetime.timezone.utc).isoformat(timespec='milliseconds').replace('+00:00', 'Z')
def is_within(limit, what): send('GET', '/health/live'); return send.clock - facts['written'] < limit or expired.append(what)
def wait(condition):
    end = time.time() + 300
    while not (result := condition()): assert time.time() < end, 'five minutes have passed'; time.sleep(.3)
    return result

def in_use(name): answer = call('GET', space(name)); return 'splittingTo' not in answer and answer.get('bucketsInUse', answer['buckets'])
def double(name, count): call('POST', f'{space(name)}/split?buckets={count}'); wait(lambda: in_use(name) == count)
def snapshot(name):
    for n, port in itertools.product(range(in_use(name)), copies(name)): call('POST', f'{space(name)}/buckets/{n}/snapshot', port=port)
def finish(run):
    while run['state'] == 'running': run = call('GET', f'/v1/backup-operations/{run["id"]}?wait=5s')
    assert run['state'] == 'succeeded', run
    return run
def put_all(name, changes):   # None deletes a record.
    steps = [{'put': {'key': quote(k), 'text': json.dumps(v, separators=(',', ':'))}} if v else {'delete': {'key': quote(k)}} for k, v in changes.items()]
    for i in range(0, len(steps), 100): call('POST', space(name) + '/txn', {'then': steps[i:i + 100]})


# History. The name of a keyspace says where its first part is. The second part is in the log, and replaces and deletes values of the first.
# A bucket takes a snapshot after 1 MiB of log, so `log-large` has the largest value of the log alone. `divided` has doubled between the parts.
HISTORIES = ['tables', 'snapshot', 'log'] + ['log-large', 'divided'] * (not ENCRYPTED)
def copies(name): return [PORT + HISTORIES.index(name)] if ENCRYPTED else PORTS
def large(seed, size): return b''.join(f'\n{seed} {n} '.encode() + b'a value that compresses well ' * 140 for n in range(size // 4000 + 1))[:size]

def revisions_of(name):   # Two lists of revisions, each with its changes.
    if name == 'log-large': return [[{'a': large('only', 1_000_000)}], [{'a': b'short'}, {'a': None}]]
    sizes = [100_000, 2_000, 101_000, 3_000, 4_000] if ENCRYPTED else [100_000, 250_000, 150_000, 120_000, 110_000] if name in ('log', 'divided') else [100_000, 1 << 20, 500_000, 300_000, 110_000]
    a, b, c, d, e = [large(f'{name} {n}', size) for n, size in enumerate(sizes)]
    first = [{'small': b'one'}, {'a': a}, {'small': b'two'}, {'a': b}, {'empty': b'', 'bytes': bytes(range(256)), 'gone': b'soon'}, {'b': c}, {'gone': None, 'small': b'three'},
             {'c': d}, {'c': None}, {'gone': b'again'}, {'small': b'three'}]
    return [first, [{'a': e}, {'b': None, 'empty': None}, {'small': b'four'}, {'gone': None}]]

def write_history(name, part):
    known = facts.setdefault('history', {}).setdefault(name, {'tokens': [], 'revisions': []})
    known['tokens'].append(call('GET', space(name) + '/watch?prefix=%7Bh%7D/&wait=1ms')['next'])
    for changes in revisions_of(name)[part]:
        steps = [{'delete': {'key': '%7Bh%7D/' + k}} if v is None else {'put': {'key': '%7Bh%7D/' + k, 'value': base64.b64encode(v).decode(), 'contentType': 'text/x-' + k, 'flags': len(v) + 1}}
                 for k, v in changes.items()]
        known['revisions'].append(call('POST', space(name) + '/txn', {'then': steps})['revision'])
    if part == 0: time.sleep(1.2); known['between'] = iso(time.time()); time.sleep(1.2)

def watched(name, start, last, port):
    def record(each): return [digest(base64.b64decode(each['value'])), each['contentType'], each['flags'], each['revision'], each['createRevision'], each['version']]
    seen = []
    while not seen or seen[-1][0] < last:
        page = call('GET', f'{space(name)}/watch?prefix=%7Bh%7D/&previous=true&wait=10s&{start}', port=port); start = 'from=' + quote(page['next'])
        assert page['events'], f'the watch of {name} ends after {len(seen)} changes'
        for event in page['events']:
            seen += sorted([event['revision'], urllib.parse.unquote(c['key']), c['type'] == 'put' and record(c), 'previous' in c and record(c['previous'])] for c in event.get('changes', []))
    return seen

def check_history():
    is_kept = ORIGINAL and is_within(29 * 86400, 'history')
    for name in HISTORIES:
        (first, second), known, listing = revisions_of(name), facts['history'][name], space(name) + '/kv?prefix=%7Bh%7D/&values=true'
        state, states, events = {}, [], []
        for revision, changes in zip(known['revisions'], first + second):
            for k, v in sorted(changes.items()):
                key = '{h}/' + k; old = state.pop(key, False)
                if v is not None: state[key] = [digest(v), 'text/x-' + k, len(v) + 1, revision, old[4] if old else revision, old[5] + 1 if old else 1]
                events.append([revision, key, state.get(key, False), old])
            states.append({key: record[0] for key, record in state.items()})
        same(f'records of {name}', digests(items(listing)), states[-1])
        same(f'history of {name}', call('GET', space(name))['history'], '30d')
        if not is_kept: continue
        last, middle = known['revisions'][-1], known['revisions'][len(first) - 1]
        for port in copies(name):   # A watch reads the replica of its datacenter.
            same(f'watch of {name}', watched(name, 'from=' + quote(known['tokens'][0]), last, port), events)
            same(f'later watch of {name}', watched(name, 'from=' + quote(known['tokens'][1]), last, port), [e for e in events if e[0] > middle])
        same(f'watch of {name} from a revision', watched(name, f'revision={middle}', last, PORT), [e for e in events if e[0] >= middle])
        for revision, want in zip(known['revisions'], states):
            same(f'{name} at {revision}', digests(items(f'{listing}&revision={revision}')), want)
            status, data = send('GET', f'{space(name)}/kv/%7Bh%7D/a?revision={revision}')
            same(f'a of {name} at {revision}', digest(data) if status == 200 else status, want.get('{h}/a', 404))
        before = states[len(first) - 1]
        same(f'{name} at a time', digests(items(f'{listing}&at={known["between"]}')), before)
        deleted = {key: old[0] for revision, key, new, old in events if revision > middle and not new}
        same(f'deleted from {name}', digests(items(f'{listing}&deleted=true&at={known["between"]}')), deleted)

def rewrite_history():   # A later release now stores the history in its own way.
    call('POST', '/v1/version/finalize')
    for name in HISTORIES: call('PUT', space(name) + '/kv/%7Bh%7D-later', 'x'); snapshot(name)
    check_history()


# Collections. `single` has one bucket and `small` uses one of 64. `doubled` has split to two and to four buckets between the stages.
SHOPS = {'single': {'buckets': 1}, 'small': {}, 'doubled': {}}
START, FAR = seconds('2027-01-01T00:00:00Z'), seconds('2060-01-01T00:00:00Z')
def member(path, kind='text', **more): return {'path': path.split('.'), 'kind': kind, **more}
def index(name, *members, **more): return {'name': name, 'members': list(members), **more}
INDEXES = [index('email', member('Email'), unique=True, ignoreCase=True), index('seat', member('Team'), member('Seat', 'number', required=True), unique=True),
           index('alias', member('Aliases.[]'), unique=True), index('key', member('Key', 'guid'), unique=True), index('team', member('Team'), member('Joined', 'time')),
           index('tag', member('Tags.[]'), member('Balance', 'number')), index('line', member('Lines.[].Item'), member('Lines.[].Count', 'number')),
           index('pause', member('Active', 'boolean', default=True), member('Pause', 'duration')), index('city', member('Address.City', default='nowhere', levels=2))]
LATER = [index('failed', member('Nick'), unique=True), index('dropped', member('Balance', 'number'))]
BUILDING = [index('sensor', member('s'), member('n', 'number')), index('number', member('n', 'number'), unique=True), index('code', member('c'), unique=True)]
NAMES = ['Zoë', 'ΟΔΥΣΣΕΥΣ', 'Straße', '日本 🎹', 'a#b', '50%', 'x' * 500]   # An entry has only the first 400 bytes of a value, and its hash.
READINGS = {f'r{i:04}': {'s': f's{i % 7}', 'n': i, 'c': f'c{i % 2990}'} for i in range(2995)}   # The first and the last five have the same codes.

def user(i):
    joined = datetime.datetime.fromtimestamp(START + i * 7 % 100 * 3600, datetime.timezone(datetime.timedelta(hours=i % 5 - 2)))
    all_members = {'$version': 3 if i % 10 == 2 else None if i < 60 and i % 10 == 3 else 2, 'Email': None if i % 10 == 9 else f'{NAMES[i] if i < 7 else f"User{i}"}@Example.org',
                   'Team': f'team {i % 4}', 'Seat': i // 4, 'Joined': joined.isoformat(), 'Balance': (i * 37 % 61 - 30) * 1.25, 'Key': str(uuid.UUID(int=i + 1)),
                   'Pause': f'00:{i % 9:02}:00', 'Active': [True, False, None][i % 3], 'Address': {'City': NAMES[i % 6]} if i % 8 else None, 'Nick': f'nick{7 if i == 8 else i}',
                   'Tags': [f'tag{i % 5 + n}' for n in range(i % 4)], 'Aliases': [f'a{i}', f'b{i}'] * (i % 6 == 0), 'Lines': [{'Item': f'item{(i + n) % 6}', 'Count': n + 1} for n in range(i % 3)]}
    return {k: v for k, v in all_members.items() if v is not None}

def id_of(i): return 'Zoë/日本' if i == 0 else f'u{i:03}'
def user_changes(stage):   # The last stage exchanges two addresses in one transaction, and gives the values of a deleted document to another.
    return [[{id_of(i): user(i) for i in range(60)}],
            [{id_of(i): user(i) for i in range(60, 90)}, {id_of(i): user(i + 1000) if i % 10 == 4 else None for i in range(10, 90) if i % 10 in (4, 5)}],
            [{'u020': user(20) | {'Email': user(21)['Email']}, 'u021': user(21) | {'Email': user(20)['Email']}}, {'u030': None}, {'heir': user(30)}, {'u036': user(1036)}]][stage]
def write_users(name, stage):
    for changes in user_changes(stage): put_all(name, {'users/@doc/' + k: v for k, v in changes.items()})
def wanted_users():
    users = {'expiring': user(500), 'leased': user(501)} | {k: v for stage in range(3) for changes in user_changes(stage) for k, v in changes.items()}
    return {k: v for k, v in users.items() if v}

def collection(name, which='users'): return f'{space(name)}/collections/{which}'
def settled(path): return wait(lambda: (answer := call('GET', path))['settled'] and answer)
def states(path): return {each['name']: each['state'] for each in settled(path)['indexes']}
def query(path, body):
    page = call('POST', path + '/query', body)
    return [[i['id'], i['document']] for i in page['items']] + (query(path, body | {'cursor': page['next']}) if page['next'] else [])

def check_query(path, documents, body, matches, order=lambda _: 0):
    want = [[k, v] for k, v in sorted(documents.items(), key=lambda each: (order(each[1]), each[0])) if matches(v)]; assert want, body
    same(f'{path} {body}', query(path, body | {'limit': 1000}), want)
    same(f'{path} {body} in pages', query(path, body | {'descending': True, 'limit': len(want) // 3 + 1}), want[::-1])
    same(f'count of {path} {body}', call('POST', path + '/query', body | {'count': True})['count'], len(want))

def verify(path):
    for name in (name for name, state in states(path).items() if state == 'ready'):
        page = {'next': ''}
        while page['next'] is not None:
            page = call('GET', f'{path}/indexes/{name}/verify' + (page['next'] and '?cursor=' + quote(page['next'])))
            same(f'differences of {path} {name}', page['missing'] + page['stale'], [])

def query_users(name, users):
    def has(*arguments): check_query(collection(name), users, *arguments)
    def city(u): return u.get('Address', {'City': 'nowhere'})['City']
    has({'index': 'email', 'equal': [None]}, lambda u: 'Email' not in u)
    has({'index': 'email', 'startsWith': 'USER1'}, lambda u: u.get('Email', '').startswith('User1'), lambda u: u.get('Email', '').lower())
    has({'index': 'email', 'equal': ['οδυσσευς@example.org']}, lambda u: u == user(1))
    has({'index': 'seat', 'equal': ['team 1'], 'atMost': 15}, lambda u: u['Team'] == 'team 1' and u['Seat'] <= 15, lambda u: u['Seat'])
    has({'index': 'alias', 'equal': ['b12']}, lambda u: 'b12' in u['Aliases'])
    has({'index': 'key', 'equal': [user(77)['Key']]}, lambda u: u == user(77))
    has({'index': 'team', 'equal': ['team 2'], 'atLeast': iso(START + 30 * 3600)}, lambda u: u['Team'] == 'team 2' and seconds(u['Joined']) >= START + 30 * 3600, lambda u: seconds(u['Joined']))
    has({'index': 'tag', 'equal': ['tag3'], 'greaterThan': -20, 'lessThan': 25}, lambda u: 'tag3' in u['Tags'] and -20 < u['Balance'] < 25, lambda u: u['Balance'])
    has({'index': 'tag', 'equal': [None]}, lambda u: not u['Tags'], lambda u: u['Balance'])
    has({'index': 'line', 'equal': ['item3', 2]}, lambda u: {'Item': 'item3', 'Count': 2} in u['Lines'])
    has({'index': 'pause', 'equal': [True], 'lessThan': '00:06:00'}, lambda u: u.get('Active', True) and u['Pause'] < '00:06:00', lambda u: u['Pause'])
    has({'index': 'city'}, lambda u: True, city)
    verify(collection(name))

def check_users():
    for name in SHOPS:
        path, users, fresh = collection(name), wanted_users(), user(2000)
        def put(id, document): return refusal('PUT', f'{space(name)}/kv/users/@doc/{id}', document)
        same(f'states in {name}', states(path), {each['name']: 'ready' for each in INDEXES} | {'failed': 'failed', 'dropped': 'dropped'})
        stored = {each['name']: each for each in call('GET', path)['indexes']}
        for each in INDEXES:
            got = stored[each['name']]; members = [{k: m.get(k) for k in want} for m, want in zip(got['members'], each['members'])]
            same(f'definition in {name}', {k: got[k] for k in each} | {'members': members}, each)
        same(f'problems in {name}', bool(problems := {p['id'] for p in stored['failed']['problems']}) and problems <= {'u007', 'u008'}, True)
        same(f'failed index in {name}', refusal('POST', path + '/query', {'index': 'failed'})[0], 'index-not-ready')
        listed = {urllib.parse.unquote(i['key'])[11:]: i for i in items(space(name) + '/kv?prefix=users/@doc/&values=true')}
        same(f'documents in {name}', {k: json.loads(base64.b64decode(i['value'])) for k, i in listed.items()}, users)
        same(f'documents by id in {name}', {id: call('GET', f'{path}/documents/{quote(id)}') for id in users}, users)
        same(f'expiry in {name}', seconds(listed['expiring']['expires']), FAR)
        query_users(name, users)
        if ORIGINAL:   # This cursor is older than the doublings.
            same(f'old cursor in {name}', [id for id, _ in query(path, {'index': 'seat', 'equal': ['team 3'], 'cursor': facts['cursors'][name]})],
                 sorted((k for k, u in users.items() if u['Team'] == 'team 3' and u['Seat'] > 1), key=lambda k: users[k]['Seat']))

        # Every stored claim finds its holder, and refuses another.
        for id, u in users.items():
            if 'Email' in u:
                same(f'holder in {name}', query(path, {'index': 'email', 'equal': [u['Email'].replace('Example', 'eXAMPLE')]}), [[id, u]])
                same(f'same address in {name}', put('new', fresh | {'Email': u['Email']}), ['duplicate-value', 'email', id])
        same(f'same seat in {name}', put('new', fresh | {'Team': 'team 2', 'Seat': 10}), ['duplicate-value', 'seat', 'u042'])
        same(f'same alias in {name}', put('new', fresh | {'Aliases': ['free', 'b30']}), ['duplicate-value', 'alias', 'heir'])
        same(f'same nick in {name}', put('new', fresh | {'Nick': 'nick41'}), ['duplicate-value', 'failed', 'u041'])
        same(f'old version in {name}', [put('new', fresh | {'$version': 1})[0], call('GET', path)['minVersion']], ['invalid-document', 2])
        same(f'required member in {name}', put('new', {k: v for k, v in fresh.items() if k != 'Seat'}), ['invalid-document', 'seat'])

        # Old entries and claims go with their documents, also through a lease and after a new doubling.
        if name == 'small': double(name, 2 * in_use(name))
        if ORIGINAL:
            call('DELETE', f'{space(name)}/leases/{facts["leases"][name]}'); del users['leased']
            wait(lambda: send('GET', space(name) + '/kv/users/@doc/leased')[0] == 404)
        changes = {'u042': user(2001) | {'$version': 3}, 'u008': user(2002), 'a': user(42), 'b': user(14), 'c': user(15), 'd': user(36)} | ({'e': user(501)} if ORIGINAL else {})
        for id, document in changes.items(): same(f'put of {id} in {name}', put(id, document), ['accepted'])
        call('POST', path + '/indexes/failed/rebuild'); same(f'rebuild in {name}', states(path)['failed'], 'ready')
        query_users(name, users | changes)

def check_build():
    path = collection('doubled', 'readings')
    if not ORIGINAL: call('PUT', path, {'indexes': BUILDING})   # The backup and the export are older than this declaration.
    same('end of the build', states(path), {'sensor': 'ready', 'number': 'ready', 'code': 'failed'})
    check_query(path, READINGS, {'index': 'sensor'}, lambda r: True, lambda r: (r['s'], r['n']))
    for i in range(0, 2995, 97): same('same number', refusal('PUT', space('doubled') + '/kv/readings/@doc/new', {'n': i}), ['duplicate-value', 'number', f'r{i:04}'])
    verify(path)


# Jobs. Their requests name the time, so that claims and delays last until 2060.
QUEUES = [space('doubled') + '/queues/mails', space('single') + '/queues/%7Bbilling%7D%2Fcharges']; CHORES = space('doubled') + '/queues/chores'
ODD_ID, DAY = 'report {7}/é 100%', 86400
DUE = [f'waiting {i}' for i in range(12)] + ['large', 'with id', 'by transaction', 'released', 'revived']
def job(name): return {'name': name, 'text': 'x' * 100_000 if name == 'large' else f'Dear {name}, 日本'}
def claim(queue, now, **terms): return call('POST', queue + '/claim', {'limit': 100, 'now': iso(now), **terms})['jobs']

def write_jobs(queue):
    known = facts.setdefault('jobs', {}).setdefault(queue, {'tokens': {}, 'receipts': {}})
    def add(name, **more): known['tokens'][name] = call('POST', queue + '/jobs', {'value': job(name), **more})['token']
    def start(name, now=FAR, **terms):
        [claimed] = claim(queue, now, **{'visibility': '1d'} | terms); assert claimed['value'] == job(name)
        return claimed['key']
    def end(how, key, now=FAR, **more): call('POST', f'{queue}/{how}', {'key': key, 'now': iso(now), **more})
    add('completed'); end('complete', start('completed'))
    add('cancelled', id='cancelled'); call('POST', queue + '/cancel', {'id': 'cancelled'})
    add('dead', id='dead-1'); end('fail', start('dead'), error='no paper', permanent=True)
    add('exhausted'); end('fail', start('exhausted', retryDelay='1s'), error='first'); end('fail', start('exhausted', FAR + 2, maxAttempts=2), FAR + 2, error='second')
    add('revived'); end('fail', start('revived'), FAR + 9, error='no ink', permanent=True)
    add('failed once'); end('fail', start('failed once', retryDelay='1h'), error='no toner')
    add('running'); known['receipts']['running'] = start('running')
    add('renewed'); known['receipts']['renewed'] = start('renewed', timeLimit='30d', maxAttempts=1); end('renew', known['receipts']['renewed'], FAR + DAY / 2)
    add('released'); end('release', start('released'), START)
    call('POST', queue + '/retry', {'key': items(queue + '/jobs?state=dead')[-1]['key']})
    for name in DUE[:13]: add(name)
    add('with id', id=ODD_ID); add('delayed', at=iso(FAR + 7200), id='delayed-1'); add('moved', id='moved-1'); call('POST', queue + '/reschedule', {'id': 'moved-1', 'at': iso(FAR + 9000)})
    keyspace, name = queue.split('/queues/')
    call('POST', keyspace + '/txn', {'then': [{'put': {'key': name + '/@queue/waiting/0-5f0c9a7e41d2b863', 'text': json.dumps({'value': job('by transaction')}), 'ttl': 'never'}}]})

def check_jobs():
    for queue in QUEUES:
        known = facts['jobs'][queue]; (keyspace, name), ids = queue.split('/queues/'), {'with id': ODD_ID, 'dead': 'dead-1', 'delayed': 'delayed-1', 'moved': 'moved-1'}
        def counts(now): answer = call('GET', f'{queue}?now={iso(now)}'); return [answer[state] for state in ('due', 'delayed', 'running', 'dead')]
        def named(jobs):
            for each in jobs:
                name = each['value']['name']; same(f'value of {name}', each['value'], job(name)); own = known['tokens'].get(name, each['token'])
                same(f'token and id of {name}', [each['token'], each['id']], [own, ids.get(name, own)])
            return sorted(((each['value']['name'], each) for each in jobs), key=lambda pair: pair[0])
        def listed(state): return [[n, j['attempts'], seconds(j['at']) - FAR, j.get('error')] for n, j in named(items(f'{queue}/jobs?state={state}&now={iso(FAR - 1)}'))]
        def run(now):
            jobs = named(claim(queue, now) + claim(queue, now))
            for _, each in jobs: call('POST', queue + '/complete', {'key': each['key']})
            return [[n, each['attempt']] for n, each in jobs]
        if ORIGINAL: same('list of queues', urllib.parse.unquote(name) in items(keyspace + '/queues?limit=100'), True)
        same(f'counts of {name}', counts(FAR - 1), [len(DUE), 3, 2, 2])
        same(f'delayed in {name}', listed('delayed'), [['delayed', 0, 7200, None], ['failed once', 1, 3600, 'no toner'], ['moved', 0, 9000, None]])
        same(f'running in {name}', listed('running'), [['renewed', 1, 1.5 * DAY, None], ['running', 1, DAY, None]])
        same(f'dead in {name}', listed('dead'), [['dead', 1, 0, 'no paper'], ['exhausted', 2, 2, 'second']])
        for each in ('with id', 'delayed', 'moved'): same(f'id of {each}', call('POST', queue + '/jobs', {'value': 0, 'id': ids[each]}), {'added': False, 'token': known['tokens'][each]})
        same(f'due in {name}', run(FAR - 1), [[each, 1] for each in sorted(DUE)])
        same(f'retry in {name}', run(FAR + 3600), [['failed once', 2]])
        same(f'delays in {name}', run(FAR + 9000), [['delayed', 1], ['moved', 1]])
        same(f'old receipt in {name}', call('POST', queue + '/complete', {'key': known['receipts']['running']})['state'], 'completed')
        same(f'end of a claim in {name}', [run(FAR + 1.2 * DAY), counts(FAR), run(FAR + 2 * DAY), counts(FAR)], [[], [0, 0, 1, 2], [], [0, 0, 0, 3]])   # Its terms allow one attempt.
        call('POST', queue + '/retry', {'state': 'dead', 'now': iso(FAR + 2 * DAY)})
        same(f'dead letters of {name}', [run(FAR + 3 * DAY), counts(FAR)], [[['dead', 1], ['exhausted', 1], ['renewed', 1]], [0, 0, 0, 0]])

# Summer time begins in Paris on the next day, 2060-03-28. `sweep` has fired once, and its job waits.
SPRING = seconds('2060-03-27T00:00:00Z'); SCHEDULES = {'digest': {'cron': '0 7 * * *', 'zone': 'Europe/Paris'}, 'sweep': {'every': '5h'}}
def write_schedules():
    for id, times in SCHEDULES.items(): call('PUT', f'{CHORES}/schedules/{id}', {'value': job(id), 'now': iso(SPRING), **times})
    claim(CHORES, SPRING + 5 * 3600, limit=0)

def check_schedules():
    def hours(): return [(seconds(each['next']) - SPRING) / 3600 for each in items(CHORES + '/schedules?limit=10')]
    def run(hour): return sorted([each['id'], each['value']] for each in claim(CHORES, SPRING + hour * 3600, visibility='1d'))
    same('schedules', [{k: each.get(k) for k in ('id', 'value', *SCHEDULES[each['id']])} for each in items(CHORES + '/schedules?limit=10')],
         [{'id': id, 'value': job(id), **times} for id, times in SCHEDULES.items()])
    digest_job, sweep_job = [[id, job(id)] for id in SCHEDULES]
    same('times of schedules', [hours(), run(5.5), run(6), hours(), run(11), hours()], [[6, 10], [sweep_job], [digest_job], [29, 10], [sweep_job], [29, 15]])


# Locks. The holder has waited for two seconds, so the time of asking differs from that of acquiring. The lock of `default` is older than the restore.
def write_lock(name):
    path = space(name) + '/locks/%7Border%7D'; first = call('POST', path, {'ttl': '1h'})
    second = call('POST', path, {'ttl': '1h', 'queue': True, 'text': 'second in ' + name}); time.sleep(2)
    before = time.time(); call('DELETE', f'{path}?lock={first["lock"]}'); wait(lambda: send('POST', f'{path}/keep-alive?lock={second["lock"]}')[0] == 200)
    facts.setdefault('locks', {})[name] = {'lock': second['lock'], 'fence': second['fence'], 'acquired': [before - .01, time.time()]}

def check_locks():
    for name, known in facts['locks'].items():
        path = space(name) + '/locks/%7Border%7D'
        if ORIGINAL:
            got, (before, after) = call('GET', path), known['acquired']
            same(f'lock in {name}', [got['holder'], base64.b64decode(got['value']).decode(), got['ttl'], before <= seconds(got['since']) <= after], [known['fence'], 'second in ' + name, '1h', True])
            same(f'held lock in {name}', refusal('POST', path, {}), ['lock-held'])
            call('POST', f'{path}/keep-alive?lock={known["lock"]}'); call('DELETE', f'{path}?lock={known["lock"]}')
        same(f'next fence in {name}', call('POST', path, {'ttl': '1s'})['fence'] > known['fence'], True)


# Requests with an idempotency key or a session, from before the last doubling. A repetition gets the first outcome.
def count_once():
    def add(n, header): return call('PATCH', f'{space("doubled")}/kv/counter/{n}?increment={n + 1}', headers=header)['value']
    return [add(n, {'idempotency-key': f'once-{n}'} if n % 2 else {'orleansstore-session': f'{facts["session"]}:{n + 1}:0'}) for n in range(16)]

def check_requests():
    if ORIGINAL and is_within(facts['counted'] + 540 - facts['written'], 'requests'): same('repeated requests', count_once(), list(range(1, 17)))
    same('counters', sorted(int(base64.b64decode(i['value'])) for i in items(space('doubled') + '/kv?prefix=counter/&values=true')), list(range(1, 17)))


# `default` has doubled twice by itself. It was then spoilt, and restored in place.
def backup(): return finish(call('POST', '/v1/backups?target=main'))['backup']
def restore_default():
    facts['backups'] = [backup()]; write_lock('default')
    put_all('default', {f'spoilt/{i}': 'x' for i in range(50)} | {f'plain/{i:04}': 'spoilt' if i % 2 else None for i in range(50)})
    facts['spoilt'] = {'revision': call('PUT', '/v1/kv/plain/0000', 'spoilt')['revision'], 'token': call('GET', '/v1/watch?prefix=plain/&wait=1ms')['next']}
    finish(call('POST', '/v1/restores', {'backup': facts['backups'][0], 'keyspace': 'default', 'replace': True}))

def check_keyspaces():
    def records():
        listed = sorted((urllib.parse.unquote_to_bytes(i['key']), base64.b64decode(i['value'])) for i in items('/v1/kv?values=true&limit=500'))
        return hashlib.sha256(b''.join(k + b'\0' + v + b'\1' for k, v in listed)).hexdigest()[:16]
    same('keyspaces', {each['name'] for each in call('GET', '/v1/keyspaces')['keyspaces']}, {'default', *SHOPS, *HISTORIES})
    same('records of mixed.py', records(), '858aca6fdcbabc0f')
    same('old revision', refusal('PUT', '/v1/kv/plain/0000', 'x', {'if-match': f'"{facts["spoilt"]["revision"]}"'}), ['precondition-failed'])
    if not ORIGINAL: return
    same('buckets', [[call('GET', space(name))['buckets'], in_use(name)] for name in ('default', *SHOPS, 'divided')], [[64, 4], [1, 1], [64, 1], [64, 4], [64, 2]])
    same('token from before the restore', refusal('GET', f'/v1/watch?prefix=plain/&wait=5s&from={quote(facts["spoilt"]["token"])}'), ['compacted'])
    call('PUT', space('default'), {'maxBuckets': 8}); double('default', 8); same('records of mixed.py after a new doubling', records(), '858aca6fdcbabc0f')


def early():   # A small write buffer gives these buckets tables.
    call('PUT', '/v1/access/users/keeper', {'roles': ['admin']}); facts['admin'] = call('POST', '/v1/access/credentials', {'user': 'keeper'})['token']
    for n, name in enumerate(HISTORIES):
        call('PUT', space(name), {'history': '30d', 'historyBytes': '64MiB'} | ({} if name == 'divided' else {'buckets': 1}) | ({'synchronous': [f'dc{n + 1}']} if ENCRYPTED else {}))
    write_history('tables', 0); snapshot('tables')
    if ENCRYPTED: return
    call('PUT', space('default'), {'splitBytes': '64KiB', 'maxBuckets': 4})
    for name, policy in SHOPS.items(): call('PUT', space(name), policy)
    start_users('doubled'); put_all('doubled', {'readings/@doc/' + k: v for k, v in READINGS.items()}); double('doubled', 2); snapshot('doubled')
    wait(lambda: in_use('default') == 4)

def start_users(name):
    call('PUT', collection(name), {'indexes': INDEXES}); settled(collection(name)); write_users(name, 0)
    call('PUT', collection(name), {'indexes': LATER, 'minVersion': 2}); settled(collection(name))
    call('DELETE', collection(name) + '/indexes/dropped'); call('POST', collection(name) + '/indexes/team/rebuild'); settled(collection(name))
    lease = facts.setdefault('leases', {})[name] = call('POST', space(name) + '/leases', {'ttl': '12100d'})['lease']
    call('POST', space(name) + '/txn', {'then': [{'put': {'key': 'users/@doc/' + id, 'text': json.dumps(user(i)), **end}}
                                                 for id, i, end in (('expiring', 500, {'expires': iso(FAR)}), ('leased', 501, {'lease': lease}))]})
    facts.setdefault('cursors', {})[name] = call('POST', collection(name) + '/query', {'index': 'seat', 'equal': ['team 3'], 'limit': 2})['next']

def late():
    for name in HISTORIES[1:]: write_history(name, 0)
    snapshot('snapshot')
    if not ENCRYPTED:
        double('divided', 2); restore_default(); start_users('single'); start_users('small')
        for name in SHOPS: write_users(name, 1)
        for queue in QUEUES: write_jobs(queue)
        facts['counted'] = time.time(); facts['session'] = f'{int(time.time() * 1000):012x}' + os.urandom(10).hex(); count_once()
        double('doubled', 4); snapshot('single'); write_schedules(); write_lock('doubled')
    for name in HISTORIES: write_history(name, 1)
    if not ENCRYPTED:
        for name in SHOPS: write_users(name, 2)
        facts['backups'].append(backup())

def last():
    path = collection('doubled', 'readings'); call('PUT', path, {'indexes': BUILDING})
    while not (seen := call('GET', path)).get('visited'): assert not seen['settled']
    os.kill(int(os.environ['SERVER']), signal.SIGKILL); facts['build'] = {k: seen[k] for k in ('visited', 'total')}

if MODE == 'write':
    {'early': early, 'late': late, 'last': last}[STEP](); facts['written'] = time.time()
    json.dump(facts, open(FACTS, 'w'), indent=1); sys.exit()

checks = [check_history] if ENCRYPTED or STEP == 'again' else [check_requests, check_history, check_locks, check_keyspaces, check_users, check_build, check_jobs, check_schedules]
for check in checks + [rewrite_history] * (STEP == 'original'):
    try: check()
    except (AssertionError, LookupError, TypeError, ValueError, OSError, http.client.HTTPException) as error: wrong.append(f'{check.__name__}: {error!r}')
wrong += [f'the clock is too late for {what}' for what in sorted(set(expired))]
print(f'{len(wrong)} differ: {wrong[:5]}' if wrong else 'all there'); sys.exit(bool(wrong))
