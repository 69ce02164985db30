using System.Diagnostics.Metrics;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Audit;

namespace OrleansStore.Datacenters.Access;

/// <summary>The metrics of access control in one datacenter.</summary>
internal sealed class AccessMetrics : IDisposable
{
    private readonly Meter _meter = new("OrleansStore.Access");
    private readonly KeyValuePair<string, object?> _datacenter;
    private readonly Counter<long> _refusals;

    public AccessMetrics(string datacenter)
    {
        _datacenter = new("datacenter", datacenter);
        _refusals = _meter.CreateCounter<long>(
            "orleansstore.access.refusals", "{request}", "Requests without a valid credential or the needed right. In mode audit, they are not enforced.");
    }

    /// <param name="control">The access control of the process.</param>
    /// <param name="dropped">Reads the number of events that the audit log has lost.</param>
    public void Observe(AccessControl control, Func<long> dropped)
    {
        _meter.CreateObservableGauge(
            "orleansstore.access.mode", () => new Measurement<int>(control.Mode - AccessMode.Off, _datacenter), null,
            "The mode that this process obeys: 0 is off, 1 is audit, 2 is on.");
        _meter.CreateObservableGauge(
            "orleansstore.access.table_age", TableAge, "s", "The time since the users, roles and credentials were last confirmed, unless the mode is off.");
        _meter.CreateObservableCounter(
            "orleansstore.access.audit_dropped", () => new Measurement<long>(dropped(), _datacenter), "{event}", "Events that the audit log has lost.");

        IEnumerable<Measurement<double>> TableAge() =>
            control is { Mode: not AccessMode.Off, TableAge: { } age } ? [new Measurement<double>(age.TotalSeconds, _datacenter)] : [];
    }

    public void Count(AuditEventKind kind)
    {
        if (kind is AuditEventKind.Refused or AuditEventKind.WouldRefuse)
        {
            _refusals.Add(1, _datacenter, new KeyValuePair<string, object?>("enforced", kind == AuditEventKind.Refused));
        }
    }

    public void Dispose() => _meter.Dispose();
}
