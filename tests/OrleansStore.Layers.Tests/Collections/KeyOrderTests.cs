using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansStore.Names;
using OrleansStore.Indexes;

namespace OrleansStore.Layers.Tests.Collections;

[Trait("Category", "Quick")]
public sealed class KeyOrderTests
{
    private static readonly string[] Letters =
        ["\0", "\n", " ", "!", "#", "$", "%", "&", "/", "0", "7", "B", "a", "z", "{", "|", "}", "~", "é", "\uFFFD", "😀"];

    public static TheoryData<int> Seeds => [1, 2, 3];

    [Theory, MemberData(nameof(Seeds))]
    public void Texts_SortByCodePoints(int seed)
    {
        var random = new Random(seed);
        Check(ValueKind.Text, () => string.Concat(random.GetItems(Letters, random.Next(5))), (a, b) => Points(a).SequenceCompareTo(Points(b)));

        static int[] Points(string text) => [.. text.EnumerateRunes().Select(rune => rune.Value)];
    }

    [Theory, MemberData(nameof(Seeds))]
    public void Ids_AreEscapedReversibly_InOrder_AndWithoutBraces(int seed)
    {
        var random = new Random(seed);
        var ids = Enumerable.Range(0, 400).Select(_ => string.Concat(random.GetItems(Letters, random.Next(5)))).Order(StringComparer.Ordinal).ToList();

        Assert.Equal(ids, ids.Select(KeyText.Encode).Order(StringComparer.Ordinal).Select(KeyText.Decode));
        Assert.DoesNotContain(ids, id => KeyText.Encode(id).AsSpan().ContainsAny('{', '}'));
    }

    [Theory, MemberData(nameof(Seeds))]
    public void OtherKinds_SortAsTheirValuesDo(int seed)
    {
        var random = new Random(seed);
        double[] edges = [0, -0.0, double.Epsilon, -double.Epsilon, double.MaxValue, double.MinValue, 1, -1, -1.5, -1.05, 10, -10];
        Check(ValueKind.Number,
            () => random.Next(4) == 0 ? edges[random.Next(edges.Length)] : (random.NextDouble() - 0.5) * Math.Pow(10, random.Next(-300, 300)));
        Check(ValueKind.Number, () => new decimal(random.Next(1200), 0, random.Next(2), random.Next(2) == 0, (byte)random.Next(5)));
        Check(ValueKind.Number, () => random.Next(2) == 0 ? long.MaxValue - random.Next(9) : random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64));
        Check(ValueKind.Number, () => (DayOfWeek)random.Next(-20, 20));
        Check(ValueKind.Time,
            () => DateTimeOffset.UnixEpoch.AddHours(random.Next(-30, 30)).AddTicks(random.Next(3)).ToOffset(TimeSpan.FromHours(random.Next(-14, 15))));
        Check(ValueKind.Time, () => new DateTime(random.NextInt64(DateTime.MaxValue.Ticks), random.Next(2) == 0 ? DateTimeKind.Utc : DateTimeKind.Unspecified));
        Check(ValueKind.Time, () => DateOnly.FromDayNumber(random.Next(3_000_000)));
        Check(ValueKind.Duration, () => new TimeSpan(random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64)));
        Check(ValueKind.Duration, () => new TimeOnly(random.NextInt64(TimeSpan.TicksPerDay)));
        Check(ValueKind.Guid, () => new Guid(random.GetItems<byte>([0, 1, 0x7F, 0x80, 0xFF], 16)));
        Check(ValueKind.Boolean, () => random.Next(2) == 0);
    }

    [Theory]
    [InlineData("42", "p501.42")]
    [InlineData("4.20e1", "p501.42")]
    [InlineData("\"42\"", "p501.42")]
    [InlineData("-0.0", "o")]
    [InlineData("-0.05", "n501.4~")]
    [InlineData("1e600", null)]
    [InlineData("\"NaN\"", null)]
    public void Numbers_KeepTheirStoredForm(string json, string? key) =>
        Assert.Equal(key, ValueCodec.TryEncode(JsonElement.Parse(json), ValueKind.Number, false) is [_, .. var body] ? Encoding.UTF8.GetString(body) : null);

    private static void Check<T>(ValueKind kind, Func<T> next, Comparison<T>? compare = null)
    {
        var values = Enumerable.Range(0, 400).Select(_ => next()).ToList();
        values.Sort(compare ??= Comparer<T>.Default.Compare);
        foreach (var (low, high) in values.Zip(values.Skip(1)))
        {
            // Whatever follows a value in a key must not change the order.
            var isEqual = compare(low, high) == 0;
            var order = Key(low, isEqual ? "" : "\U0010FFFF").AsSpan().SequenceCompareTo(Key(high, ""));
            Assert.True(isEqual ? order == 0 : order < 0, string.Create(CultureInfo.InvariantCulture, $"The keys of {low} and {high} are in the wrong order."));
        }

        Assert.True(Key(null, "~").AsSpan().SequenceCompareTo(Key(values[0], "")) < 0);

        byte[] Key(object? value, string rest) =>
        [
            .. ValueCodec.Append([], ValueCodec.TryEncode(JsonSerializer.SerializeToElement(value), kind, false) ?? throw new FormatException($"{value}")),
            .. Encoding.UTF8.GetBytes(rest),
        ];
    }
}
