using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Administration;

/// <summary>Reports the health of this process. Wakes no bucket. Parameters are ignored, because probes often add some.</summary>
/// <param name="stopping">Set when the process begins to stop.</param>
internal sealed class HealthHandler(CancellationToken stopping)
{
    private static readonly Readiness Stopping = new([new ReadinessReason(ReadinessCodes.Stopping, "The process is stopping.", IsBlocking: true)]);

    /// <summary>Reports only that the process answers requests.</summary>
    public static Task LiveAsync(Exchange exchange)
    {
        ClientHints.AddDatacenter(exchange);
        return Reply.JsonAsync(exchange, new LiveAnswer("live"));
    }

    public static ReasonEntry[] ReasonsOf(Readiness readiness) =>
        [.. readiness.Reasons.Select(static reason => new ReasonEntry(reason.Code, reason.Text, reason.IsBlocking))];

    /// <summary>Reports whether this datacenter should get requests.</summary>
    public Task ReadyAsync(Exchange exchange)
    {
        var readiness = stopping.IsCancellationRequested ? Stopping : exchange.Facade.Store.Readiness;
        if (!exchange.Facade.Store.MayMonitor(exchange.Principal))
        {
            // The texts name datacenters, addresses and files.
            readiness = new([.. readiness.Reasons.Select(static reason => reason with { Text = reason.Code })]);
        }

        return readiness.NotReadyReason is { } reason
            ? Reply.ProblemAsync(exchange, new Problem(ProblemTypes.Unavailable, reason) { Reasons = ReasonsOf(readiness) })
            : Reply.JsonAsync(exchange, new ReadyAnswer("ready", ReasonsOf(readiness)));
    }
}
