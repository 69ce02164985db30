using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Spells the members that an update adds as the stored value spells its own, so that the program that wrote it finds them.</summary>
internal sealed class StoredSpelling
{
    private readonly Dictionary<JsonPropertyInfo, string> _names = [];
    private bool _hasLowerInitials;
    private bool _hasUpperInitials;

    public StoredSpelling(StoredPlace root) => Collect(root);

    /// <summary>Whether the stored value spells any member in another way than the type.</summary>
    public bool Differs { get; private set; }

    /// <summary>Returns the name that the member has elsewhere in the stored value. Otherwise its initial follows all stored names, if those agree.</summary>
    public string NameOf(JsonPropertyInfo member)
    {
        if (_names.TryGetValue(member, out var stored))
        {
            return stored;
        }

        if (!Differs || _hasLowerInitials == _hasUpperInitials || member.Name.Length == 0)
        {
            return member.Name;
        }

        var name = _hasLowerInitials ? JsonNamingPolicy.CamelCase.ConvertName(member.Name) : char.ToUpperInvariant(member.Name[0]) + member.Name[1..];
        return JsonMerge.Names.Equals(name, member.Name) ? name : member.Name;
    }

    private void Collect(StoredPlace place)
    {
        if (place.Type is null or { Kind: JsonTypeInfoKind.None } || place.Stored.ValueKind != place.Known.ValueKind || place.IsAsWritten)
        {
            return;
        }

        if (place.Stored.ValueKind == JsonValueKind.Array)
        {
            place.Elements().ToList().ForEach(Collect);
        }
        else if (place.Stored.ValueKind == JsonValueKind.Object)
        {
            foreach (var stored in place.Stored.EnumerateObject())
            {
                Note(stored.Name, StoredPlace.MemberOf(place.Type, stored.Name));
            }

            var find = place.Members();
            foreach (var known in place.Known.EnumerateObject().Where(static known => known.Value.ValueKind is JsonValueKind.Object or JsonValueKind.Array))
            {
                if (find(known.Name) is { } found)
                {
                    Collect(found.Place);
                }
            }
        }
    }

    private void Note(string name, JsonPropertyInfo? member)
    {
        if (member is not null && name is [var initial, ..])
        {
            _names.TryAdd(member, name);
            _hasLowerInitials |= char.IsLower(initial);
            _hasUpperInitials |= char.IsUpper(initial);
            Differs |= name != member.Name;
        }
    }
}
