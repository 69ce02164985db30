using System.CommandLine;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Records;

/// <summary>The option <c>--max-stale</c>: the staleness bound of a read.</summary>
internal sealed class StalenessOption
{
    private readonly Option<TimeSpan?> _option = new("--max-stale")
    {
        Description = "Take what the datacenter at hand has, if it is at most so old, as 500ms, 5s or 10m; else the leader is asked.",
        HelpName = "TIME",
        CustomParser = static result =>
        {
            var text = result.Tokens[0].Value;
            if (DurationOption.TryParse(text, out var value) && value >= TimeSpan.FromMilliseconds(1) && value <= StoreLimits.MaxStaleness)
            {
                return value;
            }

            result.AddError($"--max-stale is '{text}'; it must be a time from 1ms to 24h, as 500ms, 5s or 10m.");
            return null;
        },
    };

    public StalenessOption(Command command) => command.Options.Add(_option);

    /// <summary>Returns the staleness bound, or null if the option is not given.</summary>
    public TimeSpan? Read(ParseResult arguments) => arguments.GetValue(_option);
}
