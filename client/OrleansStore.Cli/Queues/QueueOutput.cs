using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Cli.Queues;

/// <summary>Writes the results of <c>ostore queue</c> as text, or as the JSON of the HTTP API.</summary>
internal static class QueueOutput
{
    public static ExitCode Write(CliSession session, object answer, string line)
    {
        if (session.IsJson)
        {
            WriteJson(session, answer);
        }
        else
        {
            session.WriteLines([TerminalText.Plain(line)]);
        }

        return ExitCode.Ok;
    }

    public static Listing<QueueAnswer> ForQueues(CliSession session) => new(
        session,
        new("QUEUE", "#DUE", "#DELAYED", "#RUNNING", "#DEAD", "#OLDEST"),
        static queue =>
        [
            queue.Name, $"{queue.Due}", $"{queue.Delayed}", $"{queue.Running}", $"{queue.Dead}",
            queue.Due > 0 ? AgeText.Of((long)queue.OldestAge.TotalSeconds) : "-",
        ]);

    public static Listing<JobEntry> ForJobs(CliSession session) => new(
        session,
        new("STATE", "TIME", "#ATTEMPTS", "ID", "KEY", "VALUE", "ERROR"),
        static job =>
        [
            job.State, $"{job.At}", $"{job.Attempts}", job.Id == job.Token ? "-" : job.Id ?? "-", KeyText.Show(job.Key), Preview(job.Value),
            TerminalText.Preview(Encoding.UTF8.GetBytes(job.Error ?? "")),
        ]);

    public static Listing<ScheduleEntry> ForSchedules(CliSession session) => new(
        session,
        new("SCHEDULE", "NEXT", "WHEN", "VALUE"),
        static schedule =>
        [
            schedule.Id, $"{schedule.Next}", schedule.Every is { } every ? $"every {Durations.Format(every)}" : $"{schedule.Cron} {schedule.Zone ?? "UTC"}",
            Preview(schedule.Value),
        ]);

    private static string Preview(JsonElement value) => TerminalText.Preview(JsonMarshal.GetRawUtf8Value(value));

    private static void WriteJson(CliSession session, object answer)
    {
        // A value keeps the layout of its writer. JSON has line breaks only between its tokens, so spaces can replace them.
        var bytes = QueueJson.Write(answer);
        bytes.AsSpan().Replace((byte)'\n', (byte)' ');
        bytes.AsSpan().Replace((byte)'\r', (byte)' ');
        session.WriteJsonLine(json => json.WriteRawValue(bytes, skipInputValidation: true));
    }

    /// <summary>Writes each item as a line of JSON at once, or all as a table at the end.</summary>
    internal sealed class Listing<T>(CliSession session, TextTable table, Func<T, string[]> cellsOf)
        where T : class
    {
        private bool _hasRows;

        public void Add(T item)
        {
            if (session.IsJson)
            {
                WriteJson(session, item);
                return;
            }

            table.Add(cellsOf(item));
            _hasRows = true;
        }

        public ExitCode End()
        {
            session.WriteLines(_hasRows ? table.Lines() : []);
            return ExitCode.Ok;
        }
    }
}
