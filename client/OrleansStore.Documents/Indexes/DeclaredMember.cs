using System.Collections.Immutable;
using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Documents.Names;

namespace OrleansStore.Documents.Indexes;

/// <summary>An index as the program declares it.</summary>
internal sealed record DeclaredIndex(IndexDefinition Definition, ImmutableArray<DeclaredMember> Members);

/// <summary>A member of an index, with the .NET type that converts the values of a query. Expressions are only read, never compiled.</summary>
internal sealed class DeclaredMember
{
    private static readonly ConditionalWeakTable<JsonPropertyInfo, JsonSerializerOptions> WithConverter = [];

    private readonly Type _type;
    private readonly JsonTypeInfo _contract;

    private DeclaredMember(ImmutableArray<string> path, JsonTypeInfo contract)
    {
        (_type, _contract) = (Nullable.GetUnderlyingType(contract.Type) ?? contract.Type, contract);
        Member = new IndexMember(path, KindOf(_type) ?? (_type.IsEnum && ToJson(Enum.ToObject(_type, 0)).ValueKind == JsonValueKind.Number
            && !Enum.GetValuesAsUnderlyingType(_type).Cast<object>().Any(value => ToJson(Enum.ToObject(_type, value)).ValueKind == JsonValueKind.String)
            ? ValueKind.Number
            : ValueKind.Text));
    }

    public IndexMember Member { get; }

    /// <exception cref="ArgumentException">The expression is no path to a stored value.</exception>
    public static DeclaredMember Of(LambdaExpression selector, JsonTypeInfo document)
    {
        List<string> path = [];
        var contract = Follow(selector.Body, selector.Parameters[0], document, path);
        contract = contract?.Kind == JsonTypeInfoKind.Enumerable ? ElementsOf(contract, path) : contract;
        return contract is { Kind: JsonTypeInfoKind.None } && path.Count > 0 && contract.Type != typeof(object)
            ? new DeclaredMember([.. path], contract)
            : throw new ArgumentException(
                $"'{selector}' cannot be indexed. Select a member that the JSON contains, such as x => x.Address.City "
                + "or x => x.Lines.Select(line => line.Item), "
                + "and that is a text, number, boolean, time, Guid or enum, or an array of those. To index a computed value, make it a property.");
    }

    /// <summary>Returns a value of a query as it stands in a key.</summary>
    /// <exception cref="ArgumentException">The value is of the wrong kind, or too long.</exception>
    public string Encode(object? value, IndexDefinition index)
    {
        var encoded = value switch
        {
            null => ValueCodec.Null,
            _ when value.GetType() == _type => ValueCodec.TryEncode(ToJson(value), Member.Kind, index.IgnoresCase),
            _ when KindOf(value.GetType()) == Member.Kind => ValueCodec.TryEncode(ToText(value), Member.Kind, index.IgnoresCase),
            _ => null,
        } ?? throw new ArgumentException(
            $"{Member} of the index '{index.Name}' is of the kind {Member.Kind}, and cannot be compared with this {value!.GetType().Name}.", nameof(value));
        return LayerName.CountBytes(encoded) <= IndexDefinition.MaxValueBytes
            ? encoded
            : throw new ArgumentException($"A value of the index '{index.Name}' has at most {IndexDefinition.MaxValueBytes} bytes.", nameof(value));
    }

    private static ValueKind? KindOf(Type type) => Type.GetTypeCode(type) switch
    {
        _ when type.IsEnum => null,
        TypeCode.String or TypeCode.Char => ValueKind.Text,
        TypeCode.Boolean => ValueKind.Boolean,
        >= TypeCode.SByte and <= TypeCode.Decimal => ValueKind.Number,
        _ when type == typeof(Int128) || type == typeof(UInt128) || type == typeof(Half) => ValueKind.Number,
        _ when type == typeof(DateTime) || type == typeof(DateTimeOffset) || type == typeof(DateOnly) => ValueKind.Time,
        _ when type == typeof(TimeSpan) || type == typeof(TimeOnly) => ValueKind.Duration,
        _ => type == typeof(Guid) ? ValueKind.Guid : null,
    };

    private static JsonElement ToText(object value)
    {
        var format = value is DateTime or DateTimeOffset or DateOnly or TimeOnly ? "O" : null;
        var text = (value as IFormattable)?.ToString(format, CultureInfo.InvariantCulture) ?? value.ToString();
        using var json = JsonDocument.Parse($"\"{JsonEncodedText.Encode(text ?? "")}\"");
        return json.RootElement.Clone();
    }

    /// <summary>Appends the JSON path of an expression, and returns the contract of its value; null if the expression is no path.</summary>
    private static JsonTypeInfo? Follow(Expression? expression, ParameterExpression root, JsonTypeInfo contract, List<string> path) => expression switch
    {
        _ when expression == root => contract,
        UnaryExpression { NodeType: ExpressionType.Convert } boxing when boxing.Type == typeof(object) => Follow(boxing.Operand, root, contract, path),
        MemberExpression { Member.Name: "Value", Expression: { } inner } when Nullable.GetUnderlyingType(inner.Type) is not null =>
            Follow(inner, root, contract, path),
        MemberExpression access when Follow(access.Expression, root, contract, path) is { } parent => MemberOf(parent, access.Member, path),
        MethodCallExpression { Method.Name: nameof(Enumerable.Select), Arguments: [var source, LambdaExpression { Parameters: [var element] } selector] }
            when Follow(source, root, contract, path) is { Kind: JsonTypeInfoKind.Enumerable } array =>
            Follow(selector.Body, element, ElementsOf(array, path), path),
        _ => null,
    };

    private static JsonTypeInfo ElementsOf(JsonTypeInfo array, List<string> path)
    {
        path.Add(IndexMember.Elements);
        return array.Options.GetTypeInfo(array.ElementType!);
    }

    private static JsonTypeInfo? MemberOf(JsonTypeInfo parent, MemberInfo member, List<string> path)
    {
        parent = Nullable.GetUnderlyingType(parent.Type) is { } underlying ? parent.Options.GetTypeInfo(underlying) : parent;
        var name = member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? parent.Options.PropertyNamingPolicy?.ConvertName(member.Name) ?? member.Name;
        var property = parent.Properties.FirstOrDefault(each => each.AttributeProvider is MemberInfo own ? own.Name == member.Name : each.Name == name);
        if (property?.Get is null)
        {
            return null;
        }

        path.Add(property.Name);
        var options = property.CustomConverter is null
            ? parent.Options
            : WithConverter.GetValue(property, static own =>
            {
                var copy = new JsonSerializerOptions(own.Options);
                copy.Converters.Insert(0, own.CustomConverter!);
                return copy;
            });
        return options.GetTypeInfo(property.PropertyType);
    }

    private JsonElement ToJson(object value) => JsonSerializer.SerializeToElement(value, _contract);
}
