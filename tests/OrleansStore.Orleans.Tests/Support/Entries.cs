using System.Net;
using OrleansStore.Orleans.Directories;

namespace OrleansStore.Orleans.Tests.Support;

/// <summary>Example values for the providers. Nothing connects to their addresses.</summary>
internal static class Entries
{
    public static readonly DateTime Noon = new DateTime(2026, 3, 4, 12, 0, 0, DateTimeKind.Utc).AddTicks(7);

    public static SiloRoster AllSilosKnown => new(static _ => true, static _ => throw new InvalidOperationException("A known silo needs no read."));

    public static SiloAddress Silo(int generation) => SiloAddress.New(IPAddress.Loopback, 11111, generation);

    public static GrainId NewGrain() => GrainId.Create("cart", StoreSilo.NewName());

    public static MembershipEntry Member(int generation, SiloStatus status = SiloStatus.Active) => new()
    {
        SiloAddress = Silo(generation),
        Status = status,
        ProxyPort = 30000,
        HostName = "host",
        SiloName = $"silo-{generation}",
        StartTime = Noon,
        IAmAliveTime = Noon,
    };

    public static ReminderEntry Reminder(GrainId grain, string name = "tick") =>
        new() { GrainId = grain, ReminderName = name, StartAt = Noon, Period = TimeSpan.FromDays(400) };

    public static GrainAddress Activation(GrainId grain, int generation) =>
        new() { GrainId = grain, SiloAddress = Silo(generation), ActivationId = ActivationId.NewId(), MembershipVersion = new MembershipVersion(51) };
}
