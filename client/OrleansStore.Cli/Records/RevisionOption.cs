using System.CommandLine;

namespace OrleansStore.Cli.Records;

/// <summary>Reads the option <c>--revision</c> of the commands for ranges.</summary>
internal static class RevisionOption
{
    /// <exception cref="UsageException">The revision is 0.</exception>
    public static Revision? Read(ParseResult arguments, Option<ulong?> option) => arguments.GetValue(option) switch
    {
        null => null,
        0 => throw new UsageException($"{option.Name} must be at least 1, the revision of the first change."),
        { } number => new Revision(number),
    };
}
