using System.Collections.Immutable;
using System.Linq.Expressions;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Documents.Declarations;
using OrleansStore.Indexes;

namespace OrleansStore.Documents;

/// <summary>Declares the indexes of a collection, and the versions of its documents. Not safe for concurrent use.</summary>
/// <typeparam name="T">The type of the documents.</typeparam>
public sealed class IndexBuilder<T>
{
    private readonly JsonTypeInfo<T> _typeInfo;

    internal IndexBuilder(JsonTypeInfo<T> typeInfo) => _typeInfo = typeInfo;

    internal List<DeclaredIndex> Declared { get; } = [];

    internal List<(DocumentVersion Version, Action<JsonObject> Upgrade)> Upgrades { get; } = [];

    /// <summary>Declares an index that sorts by one to four members, and then by id.</summary>
    /// <param name="name">1 to 64 letters, digits, <c>-</c>, <c>.</c> and <c>_</c>.</param>
    /// <param name="first">
    /// The path of a member, such as <c>x => x.Address.City</c>. An array gives one entry for each element, as does <c>x => x.Lines.Select(l => l.Item)</c>.
    /// </param>
    /// <param name="second">The member that sorts documents whose first members are equal.</param>
    /// <param name="third">The third member.</param>
    /// <param name="fourth">The fourth member.</param>
    /// <param name="ignoreCase">Whether texts that differ only in case are equal.</param>
    /// <exception cref="ArgumentException">The name is invalid or already declared, or an expression is no path to a stored value.</exception>
    public IndexBuilder<T> Index(
        string name, Expression<Func<T, object?>> first, Expression<Func<T, object?>>? second = null, Expression<Func<T, object?>>? third = null,
        Expression<Func<T, object?>>? fourth = null, bool ignoreCase = false) => Add(name, [first, second, third, fourth], isUnique: false, ignoreCase);

    /// <summary>Declares an index in which no two documents have the same values. Documents with a null or missing member are exempt.</summary>
    /// <inheritdoc cref="Index"/>
    public IndexBuilder<T> Unique(
        string name, Expression<Func<T, object?>> first, Expression<Func<T, object?>>? second = null, Expression<Func<T, object?>>? third = null,
        Expression<Func<T, object?>>? fourth = null, bool ignoreCase = false) => Add(name, [first, second, third, fourth], isUnique: true, ignoreCase);

    /// <summary>Declares a new shape of the documents. The program writes the highest version, and upgrades older documents when it reads them.</summary>
    /// <remarks>Older programs cannot read such a document, and queries throw while the collection has both versions.</remarks>
    /// <param name="version">Higher than the versions that were declared before. Documents start with version 1.</param>
    /// <param name="upgrade">Changes the JSON of an earlier version into this one. It runs at each read, on any thread.</param>
    /// <exception cref="ArgumentOutOfRangeException">The version is too low.</exception>
    public IndexBuilder<T> Version(int version, Action<JsonObject> upgrade) => Version(version, compatibleWith: version, upgrade);

    /// <summary>Declares a new shape that older programs may read, so that both can query and write the collection during a deployment.</summary>
    /// <param name="version">Higher than the versions that were declared before. Documents start with version 1.</param>
    /// <param name="compatibleWith">
    /// The oldest version whose programs need only members that this one still writes with the same meaning, and that no upgrade since then changes. It is not
    /// below that of the previous version.
    /// </param>
    /// <param name="upgrade">Changes the JSON of an earlier version into this one. It runs at each read, on any thread.</param>
    /// <exception cref="ArgumentOutOfRangeException">One of the versions is out of its range.</exception>
    public IndexBuilder<T> Version(int version, int compatibleWith, Action<JsonObject> upgrade)
    {
        ArgumentNullException.ThrowIfNull(upgrade);
        var previous = Upgrades is [.., var last] ? last.Version : new DocumentVersion(1, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(version, previous.Number);
        ArgumentOutOfRangeException.ThrowIfEqual(version, int.MaxValue);
        ArgumentOutOfRangeException.ThrowIfLessThan(compatibleWith, previous.CompatibleWith);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(compatibleWith, version);
        Upgrades.Add((new(version, compatibleWith), upgrade));
        return this;
    }

    private IndexBuilder<T> Add(string name, LambdaExpression?[] selectors, bool isUnique, bool ignoreCase)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(selectors[0], "first");
        if (Declared.Exists(index => index.Definition.Name == name))
        {
            throw new ArgumentException("Each index needs a name of its own.", nameof(name));
        }

        ImmutableArray<DeclaredMember> members = [.. selectors.OfType<LambdaExpression>().Select(selector => DeclaredMember.Of(selector, _typeInfo))];
        var definition = new IndexDefinition(name, [.. members.Select(static each => each.Member)], isUnique, ignoreCase);
        try
        {
            IndexJson.Validate(definition);
        }
        catch (StoreException invalid)
        {
            throw new ArgumentException(invalid.Message, invalid);
        }

        Declared.Add(new(definition, members));
        return this;
    }
}
