using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Targets;

/// <summary>The parameters of a query, in the order of the requested names. Values are still percent-encoded, and a plus sign does not mean a space.</summary>
internal readonly struct QueryParameters
{
    /// <summary>The parameter for lock tokens. It is the only one that may be repeated; its values are then joined with commas.</summary>
    public const string LockList = "lock";

    private const int DefaultLimit = 100;

    private readonly string?[]? _values;

    private QueryParameters(string?[] values) => _values = values;

    /// <summary>The value of the name at a position, or null if it was not given.</summary>
    public string? this[int position] => _values?[position];

    /// <summary>Returns the value at a position, or null if it is missing or empty.</summary>
    public string? NonEmpty(int position) => this[position] is { Length: > 0 } text ? text : null;

    /// <summary>Returns whether the value at a position is <c>true</c>. Unlike <see cref="Flag"/>, it refuses an empty value and digits.</summary>
    /// <exception cref="ProblemException">The value is invalid.</exception>
    public bool StrictFlag(int position, string name) =>
        this[position] is "" or "0" or "1" ? throw ProblemException.BadRequest($"{name} must be true or false.") : Flag(position, name) ?? false;

    /// <summary>Returns the Boolean value at a position, or null if it is missing or empty.</summary>
    /// <exception cref="ProblemException">The value is invalid.</exception>
    public bool? Flag(int position, string name) => NonEmpty(position) switch
    {
        null => null,
        "false" or "False" or "0" => false,
        "true" or "True" or "1" => true,
        _ => throw ProblemException.BadRequest($"{name} must be true or false."),
    };

    /// <summary>Returns the size of a page at a position, or the default if it is missing or empty.</summary>
    /// <exception cref="ProblemException">The value is invalid.</exception>
    public int Limit(int position) => NonEmpty(position) is not { } text ? DefaultLimit
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit) && limit is >= 1 and <= ScanRequest.MaxLimit ? limit
        : throw ProblemException.BadRequest($"limit must be a whole number from 1 to {ScanRequest.MaxLimit}.");

    /// <summary>Reads a query.</summary>
    /// <param name="query">The query without its question mark.</param>
    /// <param name="names">The names that may be given, each once.</param>
    /// <param name="parameters">The values, if the result is true.</param>
    /// <param name="problem">The problem, if the result is false.</param>
    public static bool TryRead(ReadOnlySpan<char> query, ReadOnlySpan<string> names, out QueryParameters parameters, [NotNullWhen(false)] out Problem? problem)
    {
        parameters = default;
        problem = null;
        if (query.IsEmpty)
        {
            return true;
        }

        var values = new string?[names.Length];
        foreach (var range in query.Split('&'))
        {
            var piece = query[range];
            if (piece.IsEmpty)
            {
                continue;
            }

            problem = Add(piece, names, values);
            if (problem is not null)
            {
                return false;
            }
        }

        parameters = new QueryParameters(values);
        return true;
    }

    /// <summary>Whether a query names a parameter, well-formed or not.</summary>
    public static bool Has(ReadOnlySpan<char> query, string name)
    {
        foreach (var range in query.Split('&'))
        {
            if (NameOf(query[range]).SequenceEqual(name))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the first value of a parameter without checking the query; null if it is missing or empty.</summary>
    public static string? Find(ReadOnlySpan<char> query, string name)
    {
        foreach (var range in query.Split('&'))
        {
            if (query[range].Length > name.Length + 1 && NameOf(query[range]).SequenceEqual(name))
            {
                return query[range][(name.Length + 1)..].ToString();
            }
        }

        return null;
    }

    private static ReadOnlySpan<char> NameOf(ReadOnlySpan<char> piece)
    {
        var length = piece.IndexOf('=');
        return length < 0 ? piece : piece[..length];
    }

    private static Problem? Add(ReadOnlySpan<char> piece, ReadOnlySpan<string> names, string?[] values)
    {
        var name = NameOf(piece);
        for (var i = 0; i < names.Length; i++)
        {
            if (!name.SequenceEqual(names[i]))
            {
                continue;
            }

            if (values[i] is not null && names[i] != LockList)
            {
                return Problem.BadRequest($"The parameter {names[i]} is given twice.");
            }

            if (name.Length == piece.Length)
            {
                return Problem.BadRequest($"The parameter {names[i]} has no value.");
            }

            var value = piece[(name.Length + 1)..];
            values[i] = values[i] is { } earlier ? string.Concat(earlier, ",", value) : value.ToString();
            return null;
        }

        return Problem.BadRequest(names.IsEmpty
            ? "This request takes no query parameters."
            : $"The query has an unknown parameter. This request takes {string.Join(", ", names!)}.");
    }
}
