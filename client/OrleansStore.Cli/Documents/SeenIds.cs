using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Cli.Documents;

/// <summary>Remembers the ids of a file in about 16 bytes each, however long they are.</summary>
/// <remarks>It keeps 71 bits of each id's hash. In a file of ten million ids, two are taken for the same with a probability of 2e-8.</remarks>
internal sealed class SeenIds
{
    public const int MaxIds = 100_000_000;

    // Each table grows on its own, so the memory never doubles at once. A slot of 0 is free.
    private readonly ulong[][] _tables = [.. Enumerable.Range(0, 256).Select(static _ => new ulong[16])];
    private readonly int[] _counts = new int[256];

    public int Count { get; private set; }

    /// <summary>Returns false if the id has been added before.</summary>
    public bool TryAdd(string id)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(id), hash);
        ref var table = ref _tables[hash[^1]];
        if (!TryInsert(table, BitConverter.ToUInt64(hash) | (1UL << 63)))
        {
            return false;
        }

        Count++;
        if (++_counts[hash[^1]] > table.Length / 4 * 3)
        {
            table = Grow(table);
        }

        return true;
    }

    private static ulong[] Grow(ulong[] table)
    {
        var larger = new ulong[2 * table.Length];
        foreach (var hash in table.Where(static hash => hash != 0))
        {
            TryInsert(larger, hash);
        }

        return larger;
    }

    private static bool TryInsert(ulong[] table, ulong hash)
    {
        var slot = (int)(hash % (ulong)table.Length);
        while (table[slot] != 0 && table[slot] != hash)
        {
            slot = (slot + 1) % table.Length;
        }

        var isNew = table[slot] == 0;
        table[slot] = hash;
        return isNew;
    }
}
