using System.Collections.Immutable;
using System.Text;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Storage.Tables;
using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Storage.Testing;
using OrleansStore.Tables;
using Content = System.Collections.Immutable.ImmutableSortedDictionary<string, byte[]>;

namespace OrleansStore.Storage.Tests.Tables;

/// <summary>Uses tables as a replica does, and keeps the expected content of every snapshot. Each character of a key stands for one byte.</summary>
/// <param name="seed">The seed of its changes.</param>
/// <param name="separates">Whether values are separated from their second byte on. Some then end with the value of another key, as events do.</param>
internal sealed class ModelBucket(ulong seed, bool separates = false)
{
    public static readonly BucketId Id = new(7, 0);

    private const string Sections = "\0r\u00ff";

    private readonly Prng _random = new(seed);
    private readonly List<Content> _contentByIndex = [ImmutableSortedDictionary.Create<string, byte[]>(StringComparer.Ordinal)];
    private readonly Dictionary<byte[], (string Key, int Length)> _endings = new(ReferenceEqualityComparer.Instance);
    private TablePin? _set;

    public ITableStore Store { get; private set; } = null!;

    public ITableSet Set => _set?.Tables!;

    public Content Content { get; private set; } = null!;

    /// <summary>The last snapshot whose commit was acknowledged or loaded.</summary>
    public SnapshotDescriptor? Snapshot { get; private set; }

    public List<CorruptionException> Damage { get; } = [];

    public int ChainLength => ((TableSet?)_set?.Tables)?.Chain.Length ?? 0;

    /// <summary>The number of tables that the set needs, including the sources of its values.</summary>
    public int NeededTables => Table.WithSources(((TableSet?)_set?.Tables)?.Chain ?? []).Length;

    public static string KeyOf(int number) => $"r{number:D6}";

    public static IEnumerable<(string Key, byte[]? Value)> Numbered(int first, int count, byte[]? value) =>
        Enumerable.Range(first, count).Select(number => (KeyOf(number), value));

    public static byte[] Bytes(string key) => Encoding.Latin1.GetBytes(key);

    public static SnapshotMetadata At(int index) => new(new LogIndex((ulong)index), new Term(1), GroupConfig.Empty);

    public static byte[]? Find(ITableSet set, string key) => set.Find(Bytes(key), static (_, value) => value.ToArray());

    public static IEnumerable<KeyValuePair<string, byte[]>> Scan(ITableSet set, string start, bool isDescending = false)
    {
        using var cursor = isDescending ? set.SeekBelow(Bytes(start)) : set.Seek(Bytes(start));
        while (cursor.MoveNext())
        {
            yield return new(Encoding.Latin1.GetString(cursor.Key), cursor.Value.ToArray());
        }
    }

    public async ValueTask LoadAsync(IReplicaStorage storage)
    {
        (Store, _set) = (storage.Tables!, null);
        Store.Damaged += (_, damage) => Damage.Add(damage);
        var newest = storage.Snapshots.Newest(Id);
        Assert.True(Snapshot is null || newest?.Metadata.Index >= Snapshot.Metadata.Index, "an acknowledged snapshot is lost");
        (Snapshot, Content) = (newest, _contentByIndex[(int)(newest?.Metadata.Index.Value ?? 0)]);
        _set = newest is null ? null : await Store.OpenAsync(newest);
    }

    /// <summary>Returns puts and removals. A removal has no value.</summary>
    public List<(string Key, byte[]? Value)> RandomChanges(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => (RandomKey(), _random.Chance(30) ? null : RandomValue()))];

    /// <summary>Returns a value that ends with a value of another key. A flush names that key's entry as the origin of the end.</summary>
    public byte[] EndWith(byte[] start, string key, byte[] ending)
    {
        byte[] value = [.. start, .. ending];
        _endings[value] = (key, ending.Length);
        return value;
    }

    /// <summary>Writes a table, and moves on to its set.</summary>
    public async ValueTask FlushAsync(IEnumerable<(string Key, byte[]? Value)> changes)
    {
        var content = Content.ToBuilder();
        List<TableChange> entries = [];
        foreach (var (key, value) in changes.DistinctBy(change => change.Key).OrderBy(change => change.Key, StringComparer.Ordinal))
        {
            if (value is not null)
            {
                entries.Add(new TableChange(Bytes(key), value, content.ContainsKey(key) ? 0 : 1));
                content[key] = value;
            }
            else if (content.Remove(key))
            {
                entries.Add(new TableChange(Bytes(key), default, -1));
            }
        }

        var (bytes, live) = (entries.Sum(entry => entry.Key.Length + entry.Value.Length), content.Sum(pair => pair.Key.Length + pair.Value.Length));
        var flush = new TableFlush(_set?.Tables, entries, bytes, live, []) { FindParts = separates ? FindParts : null };
        MoveTo(await Store.FlushAsync(Id, flush, CancellationToken.None));
        Content = content.ToImmutable();

        ValuePart[] FindParts(TableChange change, int minBytes)
        {
            var key = Encoding.Latin1.GetString(change.Key.Span);
            var (value, ending) = (content[key], _endings.GetValueOrDefault(content[key]));
            var own = value.Length - ending.Length;
            ValuePart[] parts = [PartOf(key, value, start: 0, own), PartOf(ending.Key, value, own, ending.Length) with { MayBeStored = true }];
            return Array.FindAll(parts, part => part.Length >= minBytes);
        }

        static ValuePart PartOf(string key, byte[] value, int start, int length) =>
            length == 0 ? default : new(start + 1, length - 1, [.. Bytes(key), value[start]], key.Length, MayBeStored: false);
    }

    public async ValueTask CommitAsync()
    {
        var index = _contentByIndex.Count;
        _contentByIndex.Add(Content);
        await using var writer = await Store.CreateSnapshotAsync(Id, new Revision((ulong)index / 2), At(index), Set, expectedBytes: 0);
        Snapshot = await writer.CommitAsync();
    }

    public async ValueTask SaveAsync(IEnumerable<(string Key, byte[]? Value)> changes)
    {
        await FlushAsync(changes);
        await CommitAsync();
    }

    public async ValueTask MaintainAsync()
    {
        var steps = 0;
        do
        {
            Assert.True(steps++ < 100, "the maintenance does not end");
            if (_set?.Tables.PinMerged() is { } merged)
            {
                MoveTo(merged);
            }
        }
        while (await Store.MaintainAsync(CancellationToken.None));
    }

    public void MoveTo(TablePin? set)
    {
        _set?.Dispose();
        _set = set;
    }

    public void Verify()
    {
        if (_set is not null || !Content.IsEmpty)
        {
            Verify(Set, Content);
        }
    }

    public void Verify(ITableSet set, Content content)
    {
        var all = content.ToList();
        AssertSame(all, Sections.SelectMany(section => Scan(set, $"{section}")));
        AssertSame(all, Sections.SelectMany(section => Scan(set, section + new string('\u00ff', 8), isDescending: true).Reverse()));
        for (var i = 0; i < 10; i++)
        {
            var key = all.Count > 0 && _random.Chance(50) ? all[_random.Next(all.Count)].Key : RandomKey();
            var section = all.FindAll(pair => pair.Key[0] == key[0]);
            var below = section.Count(pair => string.CompareOrdinal(pair.Key, key) < 0);
            var found = Find(set, key);
            Assert.True(content.TryGetValue(key, out var value) ? found?.SequenceEqual(value) : found is null, $"key {key} differs");
            Assert.Equal(below, set.CountBelow(Bytes(key)));
            AssertSame(section.Skip(below).Take(3), Scan(set, key).Take(3));
            AssertSame(section.Take(below).Reverse().Take(3), Scan(set, key, isDescending: true).Take(3));
        }
    }

    private static void AssertSame(IEnumerable<KeyValuePair<string, byte[]>> expected, IEnumerable<KeyValuePair<string, byte[]>> actual)
    {
        var found = actual.ToList();
        Assert.Equal(string.Join(' ', expected.Select(pair => pair.Key)), string.Join(' ', found.Select(pair => pair.Key)));
        Assert.True(expected.Zip(found).All(pair => pair.First.Value.SequenceEqual(pair.Second.Value)), "a value differs");
    }

    private byte[] RandomValue()
    {
        var value = _random.NextBytes(_random.Next(_random.Chance(3) ? 600 : 40));
        if (separates && _random.Chance(1))
        {
            // Only a value of this size is cached as a block.
            return _random.NextBytes(5000);
        }

        return separates && !Content.IsEmpty && _random.Chance(30) && Content.ElementAt(_random.Next(Content.Count)) is var (key, ending)
            ? EndWith(value, key, ending)
            : value;
    }

    // A small alphabet makes many keys prefixes of others.
    private string RandomKey() => string.Concat(Enumerable.Range(0, 1 + _random.Next(7)).Select(_ => Sections[_random.Next(Sections.Length)]));
}
