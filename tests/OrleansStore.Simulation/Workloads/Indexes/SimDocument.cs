using System.Text;
using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Simulation.Workloads.Indexes;

/// <summary>A document of the simulated collection. It computes its own index values, without the code of the product.</summary>
/// <param name="Email">Unique without regard to case, and contended.</param>
/// <param name="Serial">Different in every write. The indexes that are added during a run make it unique.</param>
/// <param name="Team">Shared by many documents.</param>
/// <param name="Tags">An array.</param>
internal sealed record SimDocument(string? Email, string Serial, string Team, string[] Tags)
{
    public const string Keyspace = "indexed";
    public const string Collection = "people";
    public const string Prefix = Collection + "/@doc/";

    public static StoreKey KeyOf(string id) => StoreKey.FromText(Prefix + id);

    public static SimDocument Of(StoreRecord record) => JsonSerializer.Deserialize<SimDocument>(record.Value.Span)!;

    public static IndexDefinition IndexOf(string name, bool isUnique, params string[] path) =>
        new(name, [new IndexMember([.. path], ValueKind.Text)], isUnique, IgnoresCase: path[0] == nameof(Email));

    /// <summary>Returns two documents that have the same address, as a text; null if there are none.</summary>
    public static string? FindDuplicate(IEnumerable<StoreRecord> records) => records.Where(static record => Of(record).Email is not null)
        .GroupBy(static record => Of(record).Email!.ToLowerInvariant()).Where(static same => same.Count() > 1)
        .Select(static same => $"{string.Join(" and ", same.Select(static record => record.Key))} have {same.Key}").FirstOrDefault();

    public Operation PutAs(string id, Expiry expiry = default) => Operation.Put(KeyOf(id), JsonSerializer.SerializeToUtf8Bytes(this), expiry: expiry);

    /// <summary>Returns the encoded values of its entries in an index.</summary>
    public IEnumerable<string> ValuesIn(IndexDefinition index) => (index.Members[0].Path[0] switch
    {
        nameof(Email) => [Email?.ToLowerInvariant()],
        nameof(Serial) => [Serial],
        nameof(Team) => [Team],
        _ => Tags.Distinct().DefaultIfEmpty(),
    }).Select(static value => value is null ? "\u0001\0" : $"\u0002{value}\0");

    public static string TextOf(ReadOnlyMemory<byte> bytes) => Encoding.ASCII.GetString(bytes.Span);
}
