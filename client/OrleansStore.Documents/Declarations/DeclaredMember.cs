using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Declarations;

/// <summary>A step of a path: a property of an object, or else the elements of an array.</summary>
/// <param name="Parent">The contract of the object or array.</param>
/// <param name="Property">The property; null for the elements.</param>
internal sealed record PathStep(JsonTypeInfo Parent, JsonPropertyInfo? Property)
{
    public string Name => Property?.Name ?? IndexMember.Elements;
}

/// <summary>A member of an index or filter, with the .NET type that converts the values of a query. Expressions are only read, never compiled.</summary>
internal sealed class DeclaredMember
{
    public const string ReferencesProblem = "An index cannot follow the references of ReferenceHandler.Preserve. Use JSON options without it.";

    private static readonly ConditionalWeakTable<JsonPropertyInfo, JsonSerializerOptions> WithConverter = [];

    // A collection may be opened for each request, and finding the default of a member takes several objects.
    private static readonly ConditionalWeakTable<JsonTypeInfo, ConcurrentDictionary<string, DeclaredMember>> Known = [];

    private DeclaredMember(List<PathStep> path, MemberValues values, ValueKind kind)
    {
        var member = new IndexMember([.. path.Select(static step => step.Name)], kind) { IgnoresCase = values.IsEnum && kind == ValueKind.Text };
        (Values, Member) = (values, OmittedMembers.AddRules(member, path, values));
        MayBeOmitted = path.Exists(static step =>
            step.Property is { ShouldSerialize: not null } or { Options.DefaultIgnoreCondition: not JsonIgnoreCondition.Never });
        Zero = MayBeOmitted ? values.TryWrite(values.Zero) : null;
    }

    public IndexMember Member { get; }

    public MemberValues Values { get; }

    /// <summary>Whether the program's JSON options may omit a name of the path.</summary>
    public bool MayBeOmitted { get; }

    /// <summary>The JSON of the value for which they do that.</summary>
    public JsonElement? Zero { get; }

    public static bool HasReferences(JsonSerializerOptions options) => options.ReferenceHandler is { } handler && handler != ReferenceHandler.IgnoreCycles;

    /// <exception cref="ArgumentException">The expression is no path to a stored value that can be compared.</exception>
    public static DeclaredMember Of(LambdaExpression selector, JsonTypeInfo document)
    {
        if (HasReferences(document.Options))
        {
            throw new ArgumentException(ReferencesProblem);
        }

        List<PathStep> path = [];
        var contract = Follow(selector.Body, selector.Parameters[0], document, path);
        contract = contract?.Kind == JsonTypeInfoKind.Enumerable ? ElementsOf(contract, path) : contract;
        if (contract is not { Kind: JsonTypeInfoKind.None } || path.Count == 0 || contract.Type == typeof(object))
        {
            throw new ArgumentException(
                $"'{selector}' cannot be indexed. Select a member that the JSON contains, such as x => x.Address.City "
                + "or x => x.Lines.Select(line => line.Item), "
                + "and that is a text, number, boolean, time, Guid or enum, or an array of those. To index a computed value, make it a property.");
        }

        return Known.GetOrCreateValue(document).GetOrAdd(string.Join('\0', path.Select(static step => step.Name)), _ =>
        {
            var values = new MemberValues(contract);
            return new DeclaredMember(path, values, values.FindKind() ?? throw new ArgumentException(
                $"'{selector}' cannot be indexed, because its converter writes JSON that does not compare as its values do. "
                + "Write a number, a boolean, a text, or a time in ISO 8601."));
        });
    }

    /// <summary>Returns the JSON of a value of a query.</summary>
    /// <exception cref="ArgumentException">The value is of the wrong kind.</exception>
    public JsonElement Encode(object? value) => Values.TryWriteAs(value, Member.Kind) ?? throw new ArgumentException(
        $"{Member} is of the kind {Member.Kind}, and cannot be compared with this {value!.GetType().Name}.", nameof(value));

    /// <summary>Appends the JSON path of an expression, and returns the contract of its value; null if the expression is no path.</summary>
    private static JsonTypeInfo? Follow(Expression? expression, ParameterExpression root, JsonTypeInfo contract, List<PathStep> path) => expression switch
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

    private static JsonTypeInfo ElementsOf(JsonTypeInfo array, List<PathStep> path)
    {
        path.Add(new PathStep(array, Property: null));
        return array.Options.GetTypeInfo(array.ElementType!);
    }

    private static JsonTypeInfo? MemberOf(JsonTypeInfo parent, MemberInfo member, List<PathStep> path)
    {
        parent = Nullable.GetUnderlyingType(parent.Type) is { } underlying ? parent.Options.GetTypeInfo(underlying) : parent;
        var name = member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? parent.Options.PropertyNamingPolicy?.ConvertName(member.Name) ?? member.Name;
        var property = parent.Properties.FirstOrDefault(each => each.AttributeProvider is MemberInfo own ? own.Name == member.Name : each.Name == name);
        if (property?.Get is null || (property.Set is null && Client.Typed.ContractRules.IsOmitted(property)))
        {
            return null;
        }

        path.Add(new PathStep(parent, property));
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
}
