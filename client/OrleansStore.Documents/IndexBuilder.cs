using System.Collections.Immutable;
using System.Linq.Expressions;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Documents.Indexes;

namespace OrleansStore.Documents;

/// <summary>Declares the indexes of a collection. Not safe for concurrent use.</summary>
/// <typeparam name="T">The type of the documents.</typeparam>
public sealed class IndexBuilder<T>
{
    private const int MaxNameLength = 64;

    private readonly JsonTypeInfo<T> _typeInfo;

    internal IndexBuilder(JsonTypeInfo<T> typeInfo) => _typeInfo = typeInfo;

    internal List<DeclaredIndex> Declared { get; } = [];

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

    private IndexBuilder<T> Add(string name, LambdaExpression?[] selectors, bool isUnique, bool ignoreCase)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(selectors[0], "first");
        if (name.Length > MaxNameLength || !name.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_')
            || Declared.Exists(index => index.Definition.Name == name))
        {
            throw new ArgumentException($"Each index needs a name of its own, of 1 to {MaxNameLength} letters, digits, '-', '.' and '_'.", nameof(name));
        }

        ImmutableArray<DeclaredMember> members = [.. selectors.OfType<LambdaExpression>().Select(selector => DeclaredMember.Of(selector, _typeInfo))];
        Declared.Add(new(new(name, [.. members.Select(static each => each.Member)], isUnique, ignoreCase, IndexState.Building, Generation: 1, []), members));
        return this;
    }
}
