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
    private readonly UnionCases? _unions;
    private readonly bool _readsBack;

    // Also writes the omitted members that a read might give another value. Null if the type has none.
    private readonly JsonTypeInfo? _complete;

    // Reads a value that repeats a name, which the contract for reading refuses. Null if that one accepts it.
    private readonly Lazy<JsonTypeInfo>? _lenient;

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

        var writer = new ContractRules(reflects);
        Writing = Derive(writer.ForWriting);

        // A JsonNode has no members of its own, and would merge names that differ in case.
        var ignoresCase = Writing.Kind != JsonTypeInfoKind.None || options.PropertyNameCaseInsensitive;
        try
        {
            _reading = DeriveReader(rules, allowsRepeats: false);
        }
        catch (InvalidOperationException)
        {
            // The type has members whose names differ only in case, so only exact names can tell them apart.
            (rules, ignoresCase) = (new ContractRules(reflects), false);
            _reading = DeriveReader(rules, allowsRepeats: false);
        }

        var isProjection = ContractRules.IsProjection(_reading);
        _lenient = options.AllowDuplicateProperties ? new(() => DeriveReader(new ContractRules(reflects), allowsRepeats: true)) : null;
        _hidden = rules.Suspects.IsEmpty ? null : new HiddenState([.. rules.Suspects], Writing, Derive(rules.ForProbing));
        _unions = rules.Contracts.Any(static type => type.Kind == JsonTypeInfoKind.Union)
            ? new UnionCases(more => Derive((Action<JsonTypeInfo>)writer.ForWriting + more))
            : null;
        _complete = writer.OmitsAtRisk && !isProjection ? Derive((Action<JsonTypeInfo>)writer.ForWriting + OmittedDefaults.Include) : null;
        _readsBack = !isProjection && (_hidden is not null || rules.Contracts.Any(ContractRules.MayBeUnreadable));

        JsonTypeInfo DeriveReader(ContractRules reader, bool allowsRepeats) => Derive(
            (Action<JsonTypeInfo>)reader.ForReading + (type => TimeConverters.KeepCases(type, Writing.Options)),
            derived =>
            {
                derived.PropertyNameCaseInsensitive = ignoresCase;
                derived.AllowDuplicateProperties = allowsRepeats;
                TimeConverters.AddTo(derived);
            });

        JsonTypeInfo Derive(Action<JsonTypeInfo> modifier, Action<JsonSerializerOptions>? configure = null)
        {
            var derived = new JsonSerializerOptions(options)
            {
                TypeInfoResolver = resolver.WithAddedModifier(modifier),
                IncludeFields = true,
                AllowOutOfOrderMetadataProperties = true,
                PropertyNameCaseInsensitive = false,
            };
            configure?.Invoke(derived);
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
        var json = Serialize(value);
        if (_readsBack)
        {
            var copy = Deserialize(json);
            _hidden?.CheckWrite(json, value, copy);
            _unions?.Check(value, copy);
        }

        return json;
    }

    public object? Read(ReadOnlySpan<byte> json)
    {
        var value = Deserialize(json);
        _hidden?.CheckRead(json, value);
        return value;
    }

    /// <summary>Gives the JSON of an update everything from the stored value that the update has not changed.</summary>
    /// <param name="stored">The stored JSON.</param>
    /// <param name="read">An unchanged value that was read from it.</param>
    /// <param name="updated">The JSON of the new value.</param>
    public ReadOnlyMemory<byte> Merge(ReadOnlySpan<byte> stored, object? read, byte[] updated) =>
        Serialize(read) is var known && stored.SequenceEqual(known) ? updated : JsonMerge.Of(stored, known, updated, _reading);

    /// <summary>Omits the members that the options omit, unless a read would then return another value.</summary>
    private byte[] Serialize(object? value)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(value, Writing);
        if (_complete is null)
        {
            return json;
        }

        var complete = JsonSerializer.SerializeToUtf8Bytes(value, _complete);
        var isWhole = complete.Length == json.Length || complete.AsSpan().SequenceEqual(JsonSerializer.SerializeToUtf8Bytes(Deserialize(json), _complete));
        return isWhole ? json : complete;
    }

    private object? Deserialize(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, _reading);
        }
        catch (JsonException) when (_lenient is not null)
        {
            // With a name in two cases, the read would take the last one, and an index the exact one.
            if (!RepeatedNames.AreAllExact(json, _reading.Options))
            {
                throw;
            }

            return JsonSerializer.Deserialize(json, _lenient.Value);
        }
    }
}
