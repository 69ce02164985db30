using System.CommandLine;
using System.Globalization;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Records;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary>The arguments and options that several file commands share.</summary>
internal sealed class FileArguments
{
    private readonly Option<ulong?> _ifRevision = NewOption.Number<ulong>("--if-revision", "REVISION", "Only if the file was last changed at this revision.");
    private readonly Option<bool> _ifExists = NewOption.Flag("--if-exists", "Only if the file exists.");
    private readonly Option<bool> _ifAbsent = NewOption.Flag("--if-absent", "Only if the file does not exist. With -r, existing files are kept.");
    private readonly Option<string?> _id = WriteReport.CreateIdOption();

    public Argument<string> Path { get; } = new("path") { Description = "The path in the store." };

    public Argument<string> Prefix { get; } = new("path") { Description = "The path in the store. Default: everything.", Arity = ArgumentArity.ZeroOrOne };

    public Option<bool> Recursive { get; } = NewOption.Flag("--recursive", "Take a directory with everything below it.", "-r");

    public Option<ulong?> Revision { get; } =
        new("--revision", "--version") { HelpName = "REVISION", Description = "Take this version, even if it was deleted or replaced." };

    public Option<TimeSpan?> MaxStale { get; } = FreshnessOptions.CreateMaxStale();

    public Option<TimeSpan?> TimeToLive { get; } = DurationOption.CreateTimeToLive(
        "Delete the file after this time, such as 30s, 10m or 7d, or never. Default: the keyspace's default time to live, if it has one.");

    public Option<LeaseId?> Lease { get; } = NewOption.Parsed<LeaseId?>(
        "--lease",
        "LEASE",
        "Attach the file to this lease. It is deleted when the lease ends.",
        "an id that `ostore lease grant` has printed",
        static text => LeaseId.TryParse(text, out var lease) ? lease : null);

    /// <summary>The options of a change of a file that exists.</summary>
    public Symbol[] ForRemoval => [_ifRevision, _ifExists, _id];

    /// <summary>The options of a change that may create a file.</summary>
    public Symbol[] ForWrite => [_ifRevision, _ifExists, _ifAbsent, _id];

    public static Option<long?> CreateByteCount(string name, string description) => NewOption.Parsed<long?>(
        name, "BYTES", description, "a number of bytes",
        static text => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null);

    /// <summary>Returns the path with a slash at its end, or the empty text for the top.</summary>
    public static string AsDirectory(string? path) => path is null or "" or [.., '/'] ? path ?? "" : $"{path}/";

    /// <summary>Returns the last segment of a path.</summary>
    public static string NameOf(string path) => path[(path.LastIndexOf('/') + 1)..];

    /// <summary>Returns the target itself or, if it is a directory, the path that a file of this name has in it.</summary>
    /// <exception cref="UsageException">The target is a directory, and there is no name.</exception>
    public static string TargetOf(string target, string name) => target is not ("" or [.., '/']) ? target
        : name.Length > 0 ? target + name
        : throw new UsageException($"'{target}' is a directory. Give the whole path of the file.");

    /// <summary>Whether <c>-r</c> is given.</summary>
    /// <exception cref="UsageException">It is given together with an option that concerns one file.</exception>
    public bool IsRecursive(ParseResult arguments, params Option[] forOneFile)
    {
        if (arguments.GetValue(Recursive))
        {
            arguments.Refuse("with --recursive", [_ifRevision, _ifExists, _id, Revision, .. forOneFile]);
        }

        return arguments.GetValue(Recursive);
    }

    public string? ReadId(ParseResult arguments) => arguments.GetValue(_id);

    /// <exception cref="UsageException">More than one condition is given.</exception>
    public WriteCondition ReadCondition(ParseResult arguments) =>
        ConditionOptions.Combine(arguments.GetValue(_ifRevision), arguments.GetValue(_ifExists), arguments.GetValue(_ifAbsent));

    public Revision? ReadRevision(ParseResult arguments) => arguments.GetValue(Revision) is { } number ? new Revision(number) : null;

    public ReadOptions ReadFreshness(ParseResult arguments)
    {
        if (arguments.Has(Revision))
        {
            arguments.Refuse("with --revision", MaxStale);
        }

        return new ReadOptions { Revision = ReadRevision(arguments), MaxStaleness = arguments.GetValue(MaxStale) };
    }
}
