using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Writes and reads the values of one type whole, or throws. The client's reference has the rules. Safe for concurrent use.</summary>
/// <remarks>It derives its contracts from the caller's, and decides once whether the type needs a check. A plain type only calls System.Text.Json.</remarks>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = JsonReflection.Guarded)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = JsonReflection.Guarded)]
internal sealed class JsonCodec
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, JsonCodec> Codecs = [];

    private readonly JsonTypeInfo _reading;
    private readonly HiddenState? _hidden;
    private readonly bool _readsBack;

    /// <param name="given">The caller's contract.</param>
    /// <param name="mayReflect">False to behave as in a trimmed program.</param>
    public JsonCodec(JsonTypeInfo given, bool mayReflect = true)
    {
        // A contract that the caller has changed by hand would be lost if it were resolved again, and a context that only writes describes no members.
        (Writing, _reading) = (given, given);
        if (given.Options is not { IsReadOnly: true, TypeInfoResolver: { } resolver } options || !options.TryGetTypeInfo(given.Type, out var resolved)
            || resolved != given || ContractRules.OnlyWrites(given))
        {
            return;
        }

        var reflects = mayReflect && JsonSerializer.IsReflectionEnabledByDefault;
        var rules = new ContractRules(reflects);
        if (mayReflect && JsonSerializer.IsReflectionEnabledByDefault)
        {
            // A generated context may not know the type of a backing field.
            resolver = JsonTypeInfoResolver.Combine(resolver, new DefaultJsonTypeInfoResolver());
        }

        Writing = Derive(rules.ForWriting, ignoresCase: false);
        try
        {
            // A JsonNode has no members of its own, and would merge names that differ in case.
            _reading = Derive(rules.ForReading, ignoresCase: Writing.Kind != JsonTypeInfoKind.None || options.PropertyNameCaseInsensitive);
        }
        catch (InvalidOperationException)
        {
            // The type has members whose names differ only in case, so only exact names can tell them apart.
            rules = new ContractRules(reflects);
            _reading = Derive(rules.ForReading, ignoresCase: false);
        }

        _hidden = rules.Suspects.IsEmpty ? null : new HiddenState([.. rules.Suspects], Writing, Derive(rules.ForProbing, ignoresCase: false));
        _readsBack = !ContractRules.IsProjection(_reading) && (_hidden is not null || rules.Contracts.Any(ContractRules.MayBeUnreadable));

        JsonTypeInfo Derive(Action<JsonTypeInfo> modifier, bool ignoresCase)
        {
            var derived = new JsonSerializerOptions(options)
            {
                TypeInfoResolver = resolver.WithAddedModifier(modifier),
                IncludeFields = true,
                AllowOutOfOrderMetadataProperties = true,
                PropertyNameCaseInsensitive = ignoresCase,
            };
            derived.MakeReadOnly();
            return derived.GetTypeInfo(given.Type);
        }
    }

    /// <summary>The contract with which values are written.</summary>
    public JsonTypeInfo Writing { get; }

    public static JsonCodec Of(JsonTypeInfo given) => Codecs.GetValue(given, static contract =>
    {
        var codec = new JsonCodec(contract);
        if (codec.Writing != contract)
        {
            Codecs.Add(codec.Writing, codec);
        }

        return codec;
    });

    public byte[] Write(object? value)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(value, Writing);
        if (_readsBack)
        {
            var copy = JsonSerializer.Deserialize(json, _reading);
            _hidden?.CheckWrite(json, value, copy);
        }

        return json;
    }

    public object? Read(ReadOnlySpan<byte> json)
    {
        var value = JsonSerializer.Deserialize(json, _reading);
        _hidden?.CheckRead(json, value);
        return value;
    }

    /// <summary>Adds the members of a stored value that the type lacks to the JSON of its update.</summary>
    /// <param name="stored">The stored JSON.</param>
    /// <param name="read">An unchanged value that was read from it.</param>
    /// <param name="updated">The JSON of the new value.</param>
    public ReadOnlyMemory<byte> Merge(ReadOnlySpan<byte> stored, object? read, byte[] updated) =>
        JsonSerializer.SerializeToUtf8Bytes(read, Writing) is var known && stored.SequenceEqual(known)
            ? updated
            : JsonMerge.Of(stored, known, updated, _reading);
}
