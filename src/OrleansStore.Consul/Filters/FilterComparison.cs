using System.Collections;
using System.Globalization;
using System.Text.RegularExpressions;
using OrleansStore.Consul.Calls;

namespace OrleansStore.Consul.Filters;

/// <summary>The operators of filters, without their negations.</summary>
internal enum FilterOperator
{
    Equal,
    Contains,
    Matches,
    IsEmpty,
}

/// <summary>One test in a filter. Its selector names public properties and the keys of maps.</summary>
/// <remarks>It is checked against types instead of values, so that a misspelled selector is an error even if there are no results.</remarks>
internal sealed partial record FilterComparison(string[] Selector, FilterOperator Operator, bool IsNegated, string Value)
{
    /// <exception cref="ConsulException">The type has no such member, or the operator or the value does not suit the member.</exception>
    public Predicate<object> Compile(Type type) => Compile(type, depth: 0);

    // .NET would read a class such as [[:alpha:]] as a list of characters.
    [GeneratedRegex(@"\[:\^?[a-z]+:\]")]
    private static partial Regex PosixClass();

    private Predicate<object> Compile(Type type, int depth)
    {
        if (depth == Selector.Length)
        {
            var test = CompileOperator(type);
            return value => test(value) != IsNegated;
        }

        var name = Selector[depth];
        if (type.IsAssignableTo(typeof(IDictionary)))
        {
            var (test, ifMissing) = (Compile(type.GenericTypeArguments[1], depth + 1), Operator == FilterOperator.IsEmpty ? !IsNegated : IsNegated);
            return value => value is IDictionary map && map.Contains(name) ? test(map[name]!) : ifMissing;
        }

        if (type.IsAssignableTo(typeof(IList)))
        {
            // As in Consul, one element suffices, also for a negated operator.
            var test = Compile(type.GenericTypeArguments[0], depth);
            return value => ((IList)value).Cast<object>().Any(test.Invoke);
        }

        var properties = Type.GetTypeCode(type) == TypeCode.Object ? type.GetProperties() : [];
        var property = Array.Find(properties, each => each.Name == name) ?? throw Invalid(
            properties is [] ? "does not exist" : $"does not exist. In place of {name}, use one of {string.Join(", ", properties.Select(each => each.Name))}");
        var rest = Compile(property.PropertyType, depth + 1);
        return value => rest(property.GetValue(value)!);
    }

    private Predicate<object> CompileOperator(Type type) => (Operator, Type.GetTypeCode(type)) switch
    {
        (FilterOperator.Equal, TypeCode.String) => Value.Equals,
        (FilterOperator.Equal, TypeCode.Boolean) => (ConsulQuery.ParseFlag(Value) ?? throw Invalid("needs true or false")).Equals,
        (FilterOperator.Equal, TypeCode.Int32 or TypeCode.UInt64) => CompileNumber(),
        (FilterOperator.Matches, TypeCode.String) => CompilePattern(),
        (FilterOperator.Contains, TypeCode.String) => value => ((string)value).Contains(Value, StringComparison.Ordinal),
        (FilterOperator.Contains, _) when type.IsAssignableTo(typeof(IDictionary)) => value => ((IDictionary)value).Contains(Value),
        (FilterOperator.Contains, _) when type.IsAssignableTo(typeof(IList<string>)) => value => ((IList<string>)value).Contains(Value),
        (FilterOperator.IsEmpty, TypeCode.String) => static value => value is "",
        (FilterOperator.IsEmpty, _) when type.IsAssignableTo(typeof(ICollection)) => static value => value is ICollection { Count: 0 },
        _ => throw Invalid("does not support this operator"),
    };

    private Predicate<object> CompileNumber() => decimal.TryParse(Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
        ? value => Convert.ToDecimal(value, CultureInfo.InvariantCulture) == number
        : throw Invalid("needs a whole number");

    private Predicate<object> CompilePattern()
    {
        try
        {
            var pattern = PosixClass().IsMatch(Value)
                ? throw Invalid("has a regular expression with a POSIX class. Use a range such as [a-z]")
                : new Regex(Value, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant, ResultFilter.MaxDuration);
            return value => pattern.IsMatch((string)value);
        }
        catch (Exception mistake) when (mistake is ArgumentException or NotSupportedException)
        {
            throw Invalid($"has a regular expression that cannot be used. {mistake.Message.TrimEnd('.')}");
        }
    }

    private ConsulException Invalid(string reason) => FilterScanner.Invalid($"the selector {string.Join('.', Selector)} {reason}");
}
