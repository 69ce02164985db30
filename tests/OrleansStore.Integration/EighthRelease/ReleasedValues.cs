using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Integration.EighthRelease;

/// <summary>The types that documents, jobs and typed values of release 0.8 share.</summary>
internal static class ReleasedValues
{
    /// <summary>The time at which the delayed jobs are due, and at which one document expires.</summary>
    public static readonly DateTimeOffset Far = new(2060, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly JsonSerializerOptions WithFields = new() { IncludeFields = true };

    public enum Level { Bronze, Silver, Gold }

    /// <summary>Compares two values by their JSON.</summary>
    public static void Same(string what, object? got, object? want) =>
        Assert.Equal($"{what}: {JsonSerializer.Serialize(want, WithFields)}", $"{what}: {JsonSerializer.Serialize(got, WithFields)}");

    [JsonDerivedType(typeof(Card), "card"), JsonDerivedType(typeof(Transfer), "transfer")]
    public abstract record Payment(decimal Amount)
    {
        /// <summary>The stored payments, in the order of their index.</summary>
        public static IEnumerable<Payment> All => [new Card(30, "4242"), new Card(30, "1111"), new Transfer(45.5m, "GR16")];
    }

    public sealed record Card(decimal Amount, string Digits) : Payment(Amount);

    public sealed record Transfer(decimal Amount, string Account) : Payment(Amount);

    /// <summary>It has a field, tuples, and members without a setter.</summary>
    public sealed class Cart
    {
        public string? Note;

        private readonly List<(string Item, int Count)> _lines = [];

        public IReadOnlyList<(string Item, int Count)> Lines => _lines;

        public int Pieces { get; private set; }

        public bool IsEmpty => Pieces == 0;

        public Revision Seen { get; init; }

        public Payment? Payment { get; init; }

        public Dictionary<Level, int>? Counts { get; init; }

        public byte[]? Bytes { get; init; }

        public static Cart Stored()
        {
            var cart = new Cart
            {
                Note = "Zoë",
                Seen = new Revision(1UL << 60),
                Payment = new Transfer(0.1m, "GR16"),
                Counts = new() { [Level.Gold] = 2 },
                Bytes = [0, 255],
                Pieces = 4,
            };
            cart._lines.AddRange([("tea", 3), ("cake", 1)]);
            return cart;
        }
    }
}
