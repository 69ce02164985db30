using Spectre.Console;

namespace OrleansStore.Cli.Rendering;

/// <summary>Shows the progress of a long operation on standard error, if that is a terminal.</summary>
internal sealed class ProgressDisplay(CliHost host)
{
    private static readonly TimeSpan Refresh = TimeSpan.FromMilliseconds(200);

    /// <summary>Shows progress until the work is done.</summary>
    /// <param name="title">The name of the operation, without markup.</param>
    /// <param name="total">The final value of <paramref name="done"/>, or null if it is unknown.</param>
    /// <param name="done">Returns the progress so far. Called periodically while the work runs.</param>
    /// <param name="work">The work, which is already running.</param>
    public Task ShowAsync(string title, double? total, Func<double> done, Task work) => total is { } final
        ? RunAsync(
            [new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn()], () => (title, done() / final), work)
        : RunAsync([new SpinnerColumn(), new TaskDescriptionColumn(), new ElapsedTimeColumn()], () => ($"{title}: {done():N0}", null), work);

    /// <summary>Shows the progress of work that has several phases until it is done.</summary>
    /// <param name="phase">
    /// Returns the title of the phase, without markup, and its progress from 0 to 1, or null if that is unknown. Called periodically while the work runs.
    /// </param>
    /// <param name="work">The work, which is already running.</param>
    public Task ShowPhasesAsync(Func<(string Title, double? Share)> phase, Task work) =>
        RunAsync([new ProgressBarColumn(), new PercentageColumn(), new TaskDescriptionColumn { Alignment = Justify.Left }], phase, work);

    private async Task RunAsync(ProgressColumn[] columns, Func<(string Title, double? Share)> progress, Task work)
    {
        if (host.IsErrorTerminal)
        {
            await Terminal.On(host.Error).Progress().AutoClear(true).Columns(columns).StartAsync(async context =>
            {
                // Spectre.Console rejects a task with an empty name.
                var task = context.AddTask(Markup.Escape(progress().Title), maxValue: 1);
                while (!work.IsCompleted)
                {
                    var (title, share) = progress();
                    (task.Description, task.IsIndeterminate, task.Value) = (Markup.Escape(title), share is null, share ?? 0);
                    await Task.WhenAny(work, Task.Delay(Refresh, host.Time));
                }
            });
        }

        await work;
    }
}
