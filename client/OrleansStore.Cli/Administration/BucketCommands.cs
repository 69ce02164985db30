using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore bucket</c>: administers the replica of a bucket in the datacenter that answers.</summary>
internal sealed class BucketCommands : CommandGroup
{
    private readonly Argument<long> _number = new("number") { Description = "The number of the bucket in its keyspace, from 0, or as a write names it." };
    private readonly Option<string?> _target = NewOption.Text("--to", "DATACENTER", "The datacenter that becomes the leader. Required.");

    public BucketCommands(CommandRunner runner)
        : base(
            runner,
            "bucket",
            "Shows a bucket, takes a snapshot of it, or transfers its leadership.\n"
                + "The commands wake the bucket, and use its replica in the first datacenter of --endpoints that answers.")
    {
        Add(
            "show",
            "Shows the leader, the members, the log positions and the size of a bucket.",
            [_number],
            (session, arguments, token) => RunAsync(session, arguments, action: null, token),
            "ostore bucket show 7",
            "ostore bucket show 0 --keyspace orders --output json");
        Add(
            "snapshot",
            "Takes a snapshot of one replica now, and returns when it is durable.",
            [_number],
            (session, arguments, token) => RunAsync(session, arguments, "snapshot", token),
            "ostore bucket snapshot 7");
        Add(
            "transfer",
            "Makes another datacenter the leader of a bucket, and returns when it leads.\n"
                + "A healthy primary datacenter takes the leadership back after about a second. To move it permanently, use `ostore keyspace set --primary`.",
            [_number, _target],
            (session, arguments, token) => RunAsync(session, arguments, $"transfer?to={Uri.EscapeDataString(ReadTarget(arguments))}", token),
            "ostore bucket transfer 7 --to dc2");
    }

    private string ReadTarget(ParseResult arguments) =>
        arguments.GetValue(_target) ?? throw new UsageException("--to is missing. Name the datacenter that becomes the leader, as in --to dc2.");

    private async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, string? action, CancellationToken cancellationToken)
    {
        var number = arguments.GetRequiredValue(_number);
        if (number < 0)
        {
            throw new UsageException($"{number} is not the number of a bucket. The numbers start at 0.");
        }

        var keyspace = session.Keyspace is { } name ? session.Connection.InKeyspace(name) : session.Connection;
        var bucket = await keyspace.AdministerBucketAsync(number, action, cancellationToken);
        return session.WriteResult(bucket, ContractJson.TypeOf<BucketAnswer>(), Describe(bucket).Select(TerminalText.Plain));
    }

    private static string[] Describe(BucketAnswer bucket) =>
    [
        $"bucket    {bucket.Bucket} of keyspace {bucket.Keyspace}",
        $"replica   {bucket.Datacenter}, {bucket.Role}{(bucket.Silo is null ? "" : $", on silo {bucket.Silo}")}",
        $"leader    {bucket.Leader ?? "none"} in term {bucket.Term}; the primary is {bucket.Primary}",
        $"members   {string.Join(", ", [
            .. bucket.Voters.Select(name => name == bucket.Witness ? $"{name} (witness)" : name), .. bucket.Learners.Select(name => $"{name} (learner)")])}",
        $"log       committed {bucket.Commit}, applied {bucket.Applied}, snapshot {(bucket.Snapshot == 0 ? "none" : $"at {bucket.Snapshot}")}",
        $"records   {bucket.Records} ({bucket.Bytes} bytes) at revision {bucket.Revision}",
    ];
}
