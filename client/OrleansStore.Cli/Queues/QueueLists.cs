using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client.Interceptors;
using OrleansStore.Client.Pipeline;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Cli.Queues;

/// <summary>The states by which a command selects jobs.</summary>
internal enum JobState
{
    Due,
    Delayed,
    Waiting,
    Running,
    Dead,
}

/// <summary>Reads all pages of the queues, jobs or schedules, and writes them.</summary>
internal static class QueueLists
{
    private const int PageSize = 100;
    private const int CountsAtOnce = 8;

    public static async Task<QueueAnswer> CountAsync(CliSession session, string name, CancellationToken cancellationToken) =>
        await session.Store.CallQueueAsync<QueueAnswer>(new(QueueAction.Count, name, new QueueQuery()), cancellationToken) with { Name = name };

    public static async Task<ExitCode> WriteQueuesAsync(CliSession session, string prefix, CancellationToken cancellationToken)
    {
        var (keyspace, space) = (Interceptor.LeaveNamespaces(session.Store), session.Namespace?.PathPrefix ?? "");
        var (output, query) = (QueueOutput.ForQueues(session), new QueueQuery(space + prefix));
        do
        {
            var page = await keyspace.CallQueueAsync<QueuesAnswer>(new(QueueAction.ListQueues, "", query), cancellationToken);
            foreach (var names in page.Items.Chunk(CountsAtOnce))
            {
                Array.ForEach(await Task.WhenAll(names.Select(name => CountAsync(session, name[space.Length..], cancellationToken))), output.Add);
            }

            query = query with { Cursor = page.Next };
        }
        while (query.Cursor is not null);

        return output.End();
    }

    /// <summary>Writes the jobs of one state, or of all if it is null.</summary>
    public static async Task<ExitCode> WriteJobsAsync(CliSession session, string name, JobState? state, int limit, CancellationToken cancellationToken)
    {
        var (output, left) = (QueueOutput.ForJobs(session), limit);
        JobState[] states = state is { } only ? [only] : [JobState.Dead, JobState.Running, JobState.Waiting];
        foreach (var each in states)
        {
            var query = new QueueQuery(ChoiceOf<JobState>.WordOf(each), Limit: PageSize);
            do
            {
                var page = await session.Store.CallQueueAsync<JobsAnswer>(new(QueueAction.ListJobs, name, query), cancellationToken);
                page.Items.Take(left).ToList().ForEach(output.Add);
                if ((left -= page.Items.Count) < 0)
                {
                    session.Notify($"ostore: Only the first {limit} jobs are shown. Use --limit for more.");
                    return output.End();
                }

                query = query with { Cursor = page.Next };
            }
            while (query.Cursor is not null);
        }

        return output.End();
    }

    public static async Task<ExitCode> WriteSchedulesAsync(CliSession session, string name, CancellationToken cancellationToken)
    {
        var (output, query) = (QueueOutput.ForSchedules(session), new QueueQuery());
        do
        {
            var page = await session.Store.CallQueueAsync<SchedulesAnswer>(new(QueueAction.ListSchedules, name, query), cancellationToken);
            page.Items.ToList().ForEach(output.Add);
            foreach (var broken in page.Items.Where(static schedule => schedule.Error is not null))
            {
                session.Notify(TerminalText.Plain($"ostore: The schedule {broken.Id} cannot fire. {broken.Error}"));
            }

            query = query with { Cursor = page.Next };
        }
        while (query.Cursor is not null);

        return output.End();
    }
}
