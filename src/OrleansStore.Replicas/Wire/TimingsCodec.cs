using System.Collections.Immutable;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes <see cref="ReplicaTimings"/>.</summary>
/// <remarks>
/// <code>
/// v = varint (PayloadHeader); times are in microseconds, at most one hour
/// timings   total v | count v, 0..16 | steps
/// step      kind 1 | start v | duration v | datacenter v, 0..65,535
/// </code>
/// </remarks>
internal static class TimingsCodec
{
    private const long MaxMicroseconds = TimeSpan.MicrosecondsPerHour;

    public static void Write(ref WireWriter writer, ReplicaTimings timings)
    {
        Write(ref writer, timings.Total);
        writer.Varint((uint)timings.Steps.Length);
        foreach (var step in timings.Steps)
        {
            writer.Byte((byte)step.Kind);
            Write(ref writer, step.Start);
            Write(ref writer, step.Duration);
            writer.Varint(step.Datacenter.Value);
        }
    }

    public static ReplicaTimings Read(ref WireReader reader)
    {
        var total = ReadTime(ref reader);
        var count = reader.Count("number of steps", 0, ReplicaTimings.MaxSteps);
        var steps = ImmutableArray.CreateBuilder<ReplicaStep>(count);
        while (steps.Count < count)
        {
            var kind = (ReplicaStepKind)reader.Enum("kind of a step", (byte)ReplicaStepKind.Apply);
            var (start, duration) = (ReadTime(ref reader), ReadTime(ref reader));
            steps.Add(new ReplicaStep(kind, start, duration, new DatacenterId((ushort)reader.Varint("datacenter of a step", 0, ushort.MaxValue))));
        }

        return new ReplicaTimings(total, steps.MoveToImmutable());
    }

    private static void Write(ref WireWriter writer, TimeSpan time) =>
        writer.Varint((ulong)Math.Clamp(time.Ticks / TimeSpan.TicksPerMicrosecond, 0, MaxMicroseconds));

    private static TimeSpan ReadTime(ref WireReader reader) => TimeSpan.FromMicroseconds((long)reader.Varint("time of a step", 0, MaxMicroseconds));
}
