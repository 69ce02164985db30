using OrleansStore.Consul.Calls;

namespace OrleansStore.Consul.Filters;

/// <summary>Compiles an expression of Consul's filter language into a predicate on the objects of one type.</summary>
/// <remarks>
/// <code>
/// or       = and { "or" and }
/// and      = factor { "and" factor }
/// factor   = "not" factor | "(" or ")" | value ["not"] "in" selector | selector test
/// test     = ("==" | "!=" | ["not"] "contains" | ["not"] "matches") value | "is" ["not"] "empty"
/// selector = word { "." word | "[" quoted "]" }
/// value    = quoted | selector
/// </code>
/// </remarks>
internal sealed class FilterParser
{
    public const int MaxLength = 4096;
    public const int MaxDepth = 64;
    public const int MaxPatterns = 8;

    private readonly FilterScanner _scanner;
    private readonly Type _type;
    private int _patterns;

    private FilterParser(string text, Type type) => (_scanner, _type) = (new FilterScanner(text), type);

    /// <exception cref="ConsulException">The expression is malformed, exceeds a limit, or does not fit the type.</exception>
    public static Predicate<object> Parse(string text, Type type)
    {
        var parser = text.Length <= MaxLength ? new FilterParser(text, type) : throw FilterScanner.Invalid($"it has more than {MaxLength} characters");
        var predicate = parser.ReadOr(depth: 0);
        return parser._scanner.IsAtEnd ? predicate : throw parser._scanner.Expected("'and', 'or' or the end");
    }

    private Predicate<object> ReadOr(int depth)
    {
        var terms = ReadList("or", () => ReadAnd(depth));
        return item => terms.Exists(term => term(item));
    }

    private Predicate<object> ReadAnd(int depth)
    {
        var factors = ReadList("and", () => ReadFactor(depth));
        return item => factors.TrueForAll(factor => factor(item));
    }

    private List<Predicate<object>> ReadList(string separator, Func<Predicate<object>> read)
    {
        List<Predicate<object>> operands = [read()];
        while (_scanner.TryRead(separator))
        {
            operands.Add(read());
        }

        return operands;
    }

    private Predicate<object> ReadFactor(int depth)
    {
        if (depth > MaxDepth)
        {
            throw FilterScanner.Invalid($"it is nested more than {MaxDepth} levels deep");
        }

        if (_scanner.TryRead("not"))
        {
            var operand = ReadFactor(depth + 1);
            return item => !operand(item);
        }

        if (_scanner.TryRead("("))
        {
            var inner = ReadOr(depth + 1);
            _scanner.Read(")");
            return inner;
        }

        var comparison = ReadComparison();
        return comparison.Operator == FilterOperator.Matches && ++_patterns > MaxPatterns
            ? throw FilterScanner.Invalid($"it has more than {MaxPatterns} regular expressions")
            : comparison.Compile(_type);
    }

    private FilterComparison ReadComparison()
    {
        var quoted = _scanner.TryReadQuoted();
        var left = quoted is null ? ReadSelector() : [quoted];
        var isNegated = _scanner.TryRead("not");
        if (_scanner.TryRead("in"))
        {
            return new(ReadSelector(), FilterOperator.Contains, isNegated, string.Join('.', left));
        }

        return quoted is not null ? throw _scanner.Expected("'in'")
            : _scanner.TryRead("contains") ? new(left, FilterOperator.Contains, isNegated, ReadValue())
            : _scanner.TryRead("matches") ? new(left, FilterOperator.Matches, isNegated, ReadValue())
            : isNegated ? throw _scanner.Expected("'in', 'contains' or 'matches'")
            : _scanner.TryRead("==") ? new(left, FilterOperator.Equal, IsNegated: false, ReadValue())
            : _scanner.TryRead("!=") ? new(left, FilterOperator.Equal, IsNegated: true, ReadValue())
            : _scanner.TryRead("is") ? ReadEmptiness(left)
            : throw _scanner.Expected("an operator");
    }

    private FilterComparison ReadEmptiness(string[] selector)
    {
        var isNegated = _scanner.TryRead("not");
        _scanner.Read("empty");
        return new(selector, FilterOperator.IsEmpty, isNegated, "");
    }

    private string ReadValue() => _scanner.TryReadQuoted() ?? string.Join('.', ReadSelector());

    private string[] ReadSelector()
    {
        List<string> names = [_scanner.ReadWord()];
        while (true)
        {
            if (_scanner.TryRead("."))
            {
                names.Add(_scanner.ReadWord());
            }
            else if (_scanner.TryRead("["))
            {
                names.Add(_scanner.TryReadQuoted() ?? throw _scanner.Expected("a quoted key"));
                _scanner.Read("]");
            }
            else
            {
                return [.. names];
            }
        }
    }
}
