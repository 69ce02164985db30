using OrleansStore.Service.Access.Audit;

namespace OrleansStore.Grains.Access;

/// <summary>Refuses calls of cluster clients that would bypass the request pipeline.</summary>
/// <remarks>
/// Grains use it in their own call filters. A filter for the whole silo would also slow down the routers, the links and the application's grains. The sender
/// of a message states its own id and Orleans does not verify it, so the gate stops programs that use Orleans' client, but not a forged message.
/// </remarks>
internal sealed class ClusterClientGate(StoreEngine engine)
{
    /// <summary>Whether a call comes from outside the cluster. Code that runs in a silo but not in a grain calls as that silo's hosted client.</summary>
    public static bool IsFromClusterClient(IIncomingGrainCallContext call) =>
        call.SourceId is not { } source || (source.IsClient() && !source.Key.AsSpan().StartsWith("hosted-"u8));

    /// <summary>Refuses a call in every mode.</summary>
    /// <param name="call">The call.</param>
    /// <param name="reason">A sentence for the caller and the audit log.</param>
    /// <returns>The failure of the call. It is not a <see cref="StoreException"/>, which would lose its type on the way to the caller.</returns>
    public Task Refuse(IIncomingGrainCallContext call, string reason)
    {
        Report(AuditEventKind.Refused, call, reason);
        return Task.FromException(new UnauthorizedAccessException($"The store refused the call of {call.MethodName}. {reason}"));
    }

    /// <summary>Returns whether the access mode lets a call pass that mode on refuses. In mode audit, the call is reported.</summary>
    public bool Tolerates(IIncomingGrainCallContext call, string reason)
    {
        var mode = engine.Access?.Mode;
        if (mode == AccessMode.Audit)
        {
            Report(AuditEventKind.WouldRefuse, call, reason);
        }

        return mode != AccessMode.On;
    }

    private void Report(AuditEventKind kind, IIncomingGrainCallContext call, string reason) => engine.Access?.Options.AuditLog?.Write(
        new AuditEvent(kind, engine.Datacenter.Name, "grain-call", AccessUser.AnonymousName)
        {
            Right = "silo",
            Detail = $"{call.InterfaceName}.{call.MethodName}: {reason}",
            Error = ErrorCode.Forbidden,
        });
}
