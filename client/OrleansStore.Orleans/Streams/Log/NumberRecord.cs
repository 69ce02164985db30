using System.Globalization;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Streams.Log;

/// <summary>Numbers in keys and values. They have 19 digits, so they sort as text, and an update fits into a keyspace that has reached its quota.</summary>
internal static class NumberRecord
{
    public static string ToText(long number) => number.ToString("D19", CultureInfo.InvariantCulture);

    public static byte[] ToBytes(long number) => Encoding.ASCII.GetBytes(ToText(number));

    public static Operation Put(StoreKey key, long number) => ProviderStore.Put(key, ToBytes(number), "text/plain");

    public static long Read(StoreItem item) => Parse(item.Key, item.Value.Span);

    public static long Parse(StoreKey key, ReadOnlySpan<byte> digits) =>
        long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw Unreadable(key);

    public static OrleansException Unreadable(StoreKey key) =>
        ProviderFailure.Create(ErrorCode.UnsupportedFormat, $"Record {key} is not in the format of the stream provider. Correct or delete it.");
}
