using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Embedded.Tests.Indexes;

/// <summary>A collection whose documents have a unique address and a team.</summary>
internal static class People
{
    public const string Name = "people";
    public const string Prefix = Name + "/@doc/";

    public static CollectionChange Schema => new() { Creates = true, Declare = [IndexOf("email", isUnique: true), IndexOf("team", isUnique: false)] };

    public static Operation Put(string id, string email, string team = "red") =>
        Operation.Put(StoreKey.FromText(Prefix + id), JsonSerializer.SerializeToUtf8Bytes(new { email, team }));

    public static IndexQuery With(string index, string value) => new(index) { Equal = [[JsonSerializer.SerializeToElement(value)]] };

    private static IndexDefinition IndexOf(string member, bool isUnique) => new(member, [new([member], ValueKind.Text)], isUnique, IgnoresCase: false);
}
