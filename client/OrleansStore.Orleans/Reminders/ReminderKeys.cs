using System.Globalization;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Reminders;

/// <summary>The keys of the reminders of one service. They sort by the hash of the grain, which is how Orleans assigns reminders to silos.</summary>
/// <remarks>
/// The first hexadecimal digit of the hash is the partition key. Reminders therefore spread over up to 16 buckets, and a scan of a small range reads only one.
/// </remarks>
internal sealed class ReminderKeys(string serviceId)
{
    private const int PartitionShift = 28;
    private const ulong RingSize = 1UL << 32;

    private readonly string _prefix = $"orleans/reminders/{KeySegment.Of(serviceId)}/";

    public StoreKey Prefix => StoreKey.FromText(_prefix);

    public StoreKey PrefixOf(GrainId grain) => StoreKey.FromText(TextOf(grain));

    public StoreKey Of(GrainId grain, string name) => StoreKey.FromText(TextOf(grain) + KeySegment.Of(name));

    /// <summary>Returns one scan for each partition that the ring arc (begin, end] touches. Equal ends mean the whole ring.</summary>
    public IEnumerable<(StoreKey Prefix, StoreKey Start, StoreKey End)> ScansOf(uint begin, uint end)
    {
        // Positions continue past the size of the ring, so an arc that wraps is an ordinary interval [start, stop).
        var stop = (end > begin ? end : end + RingSize) + 1;
        for (var start = begin + 1UL; start < stop;)
        {
            var nextPartition = ((start >> PartitionShift) + 1) << PartitionShift;
            var hash = (uint)(start % RingSize);
            var scanEnd = stop < nextPartition ? StoreKey.FromText(TextOf((uint)(stop % RingSize))) : default;
            yield return (StoreKey.FromText(PartitionOf(hash)), StoreKey.FromText(TextOf(hash)), scanEnd);
            start = nextPartition;
        }
    }

    private string PartitionOf(uint hash) => _prefix + "{" + (hash >> PartitionShift).ToString("x", CultureInfo.InvariantCulture) + "}/";

    private string TextOf(uint hash) => PartitionOf(hash) + hash.ToString("x8", CultureInfo.InvariantCulture);

    private string TextOf(GrainId grain) => $"{TextOf(grain.GetUniformHashCode())}/{GrainSegments.Of(grain)}/";
}
