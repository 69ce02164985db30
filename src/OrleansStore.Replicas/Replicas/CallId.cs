namespace OrleansStore.Service.Replicas;

/// <summary>Builds call ids from a process tag and a call number.</summary>
/// <remarks>
/// <code>
///   63          32 31           0
///   tag of process | number of call      the number wraps after 2^32 calls, long after the earlier call has ended
/// </code>
/// The first number is random, and so is the tag of a process that is alone in its datacenter. A reply to a call of a previous process is
/// therefore not mistaken for the reply to a new call.
/// </remarks>
public static class CallId
{
    /// <summary>The process that waits for the answer: its <see cref="SiloEnvironment.CallTag"/>.</summary>
    public static uint TagOf(ulong id) => (uint)(id >> 32);

    internal static ulong Create(uint tag, uint number) => ((ulong)tag << 32) | number;
}
