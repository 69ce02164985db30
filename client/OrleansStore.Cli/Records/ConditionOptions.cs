using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>The options that make a write conditional on the current record.</summary>
internal sealed class ConditionOptions
{
    private readonly Option<ulong?> _revision = NewOption.Number<ulong>("--if-revision", "REVISION", "Only if the record was last changed at this revision.");
    private readonly Option<bool> _exists = NewOption.Flag("--if-exists", "Only if the record exists.");
    private readonly Option<bool> _absent = NewOption.Flag("--if-absent", "Only if the record does not exist.");

    public ConditionOptions(bool canBeAbsent) => All = canBeAbsent ? [_revision, _exists, _absent] : [_revision, _exists];

    public ConditionOptions(Command command, bool canBeAbsent)
        : this(canBeAbsent) => command.AddAll(All);

    public Option[] All { get; }

    /// <exception cref="UsageException">More than one condition is given.</exception>
    public WriteCondition Read(ParseResult arguments) => Combine(arguments.GetValue(_revision), arguments.GetValue(_exists), arguments.GetValue(_absent));

    /// <inheritdoc cref="Read"/>
    public static WriteCondition Combine(ulong? revision, bool exists, bool absent)
    {
        if ((revision is null ? 0 : 1) + (exists ? 1 : 0) + (absent ? 1 : 0) > 1)
        {
            throw new UsageException("Give only one of --if-revision, --if-exists and --if-absent.");
        }

        return revision is { } value ? WriteCondition.RevisionIs(new Revision(value))
            : exists ? WriteCondition.Exists
            : absent ? WriteCondition.NotExists
            : WriteCondition.None;
    }
}
