using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Files;

/// <summary>The query of a request for files. Every member throws <see cref="ProblemException"/> for an invalid value.</summary>
/// <remarks>A parameter that the request does not take is never given, so its value is null.</remarks>
internal readonly struct FileQuery
{
    /// <summary>Stands for all parameters that set metadata.</summary>
    public const string MetadataParameters = FileText.MetadataParameterPrefix + "NAME";

    private const int DefaultLimit = 100;

    private readonly RequestTarget _target;
    private readonly string[] _names;
    private readonly QueryParameters _values;

    /// <summary>Reads a query, which may have only the given parameters.</summary>
    public FileQuery(Exchange exchange, string[] names)
    {
        (_target, _names) = (exchange.Target, names);
        var query = _target.Query;
        if (query.Contains(FileText.MetadataParameterPrefix, StringComparison.Ordinal) && names.Contains(MetadataParameters))
        {
            var pairs = query.ToString().Split('&');
            query = string.Join('&', pairs.Where(static pair => !pair.StartsWith(FileText.MetadataParameterPrefix, StringComparison.Ordinal)));
        }

        _values = QueryParameters.TryRead(query, names, out var values, out var problem) ? values : throw new ProblemException(problem);
    }

    /// <summary>The path that follows the first two segments of the raw target, such as <see cref="Route.FilePrefix"/>.</summary>
    public string Path
    {
        get
        {
            var rest = _target.Path["/v1/".Length..];
            return Parse(rest[(rest.IndexOf('/') + 1)..].ToString(), FileText.ParsePath);
        }
    }

    public IReadOnlyDictionary<string, string> Metadata =>
        Parse(_target, static target => FileText.ParseMetadata(target.Query, FileText.MetadataParameterPrefix));

    public uint? Checksum => this["crc32c"] is { } text ? Parse(text, FileText.ParseChecksum) : null;

    public int Limit => NonEmpty("limit") is null ? DefaultLimit : (int)Number("limit", 1, FileLimits.MaxPageItems)!;

    public ReadLevel Level => ReadLevel.TryRead(
        NonEmpty(ConsistencyText.Parameter), NonEmpty(ReadLevel.SeenParameter), NonEmpty(ReadLevel.StalenessParameter),
        isNow: true, out var level, out var problem)
        ? level
        : throw new ProblemException(problem);

    /// <summary>The value as it was sent, or null if it was not given.</summary>
    public string? this[string name] => Array.IndexOf(_names, name) is >= 0 and var position ? _values[position] : null;

    public string? NonEmpty(string name) => this[name] is { Length: > 0 } text ? text : null;

    public bool Flag(string name) => Array.IndexOf(_names, name) is >= 0 and var position && _values.Flag(position, name) == true;

    /// <summary>Returns the decoded value; empty if it was not given.</summary>
    public string Text(string name) => Parse((Text: this[name], Name: name), static value => FileText.Decode(value.Text, value.Name));

    /// <summary>Returns the path in a parameter that was given.</summary>
    public string PathIn(string name) => Parse(this[name]!, FileText.ParsePath);

    public long? Number(string name, long min, long max) =>
        this[name] is not { } text ? null
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max ? number
        : throw ProblemException.BadRequest($"{name} must be a whole number from {min} to {max}.");

    public Revision? RevisionIn(string name) => Number(name, 1, long.MaxValue) is { } number ? new Revision((ulong)number) : null;

    // The parsers are those of JSON bodies, but this mistake has no place in a body.
    private static TResult Parse<T, TResult>(T text, Func<T, TResult> parse)
    {
        try
        {
            return parse(text);
        }
        catch (MalformedJsonException mistake)
        {
            throw new ProblemException(Problem.Of(mistake) with { Pointer = null });
        }
    }
}
