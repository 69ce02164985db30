using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace OrleansStore.Client.Typed;

/// <summary>Warns once for each type in which a member is skipped.</summary>
/// <remarks>All clients of a process share the contracts that find these members, so a warning waits here for the serializer that called them.</remarks>
internal static partial class SkippedMembers
{
    private static readonly ConditionalWeakTable<Type, object> Noted = [];
    private static readonly ConcurrentQueue<(string Member, string Reason)> Pending = new();

    public static string NameOf(JsonPropertyInfo member) => $"{member.DeclaringType.Name}.{(member.AttributeProvider as MemberInfo)?.Name ?? member.Name}";

    public static void Note(JsonPropertyInfo member, string reason) => Note(member.DeclaringType, NameOf(member).Split('.')[^1], reason);

    public static void Note(Type type, string member, string reason)
    {
        if (Noted.TryAdd(type, reason))
        {
            Pending.Enqueue(($"{type.Name}.{member}", reason));
        }
    }

    public static void Report(ILogger logger)
    {
        while (Pending.TryDequeue(out var skipped))
        {
            LogSkipped(logger, skipped.Member, skipped.Reason);
            if (logger is NullLogger or NullLogger<HttpStore>)
            {
                Trace.TraceWarning($"OrleansStore skips the member {skipped.Member}, because it {skipped.Reason}");
            }
        }
    }

    [LoggerMessage(20, LogLevel.Warning, "The member {Member} is skipped, because it {Reason} If that is intended, mark it with [JsonIgnore].")]
    private static partial void LogSkipped(ILogger logger, string member, string reason);
}
