using System.Runtime.InteropServices;

namespace OrleansStore.Archive.Objects;

/// <summary>A set of numbers in several series, such as the objects of runs. It is a sparse bitmap, so dense numbers take about a byte each.</summary>
/// <remarks>Several threads may read it while none adds to it.</remarks>
internal sealed class NumberSet<TSeries>
{
    private readonly Dictionary<(TSeries Series, long Word), ulong> _words = [];

    public long Count { get; private set; }

    public bool Contains(TSeries series, long number) => (_words.GetValueOrDefault((series, number >> 6)) & BitOf(number)) != 0;

    public void Add(TSeries series, long number)
    {
        ref var word = ref CollectionsMarshal.GetValueRefOrAddDefault(_words, (series, number >> 6), out _);
        Count += (word & BitOf(number)) == 0 ? 1 : 0;
        word |= BitOf(number);
    }

    private static ulong BitOf(long number) => 1UL << (int)(number & 63);
}
