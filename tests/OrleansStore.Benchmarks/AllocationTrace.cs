using System.Diagnostics.Tracing;
using Microsoft.Diagnostics.NETCore.Client;
using Microsoft.Diagnostics.Tracing.Etlx;
using Microsoft.Diagnostics.Tracing.Parsers;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;

namespace OrleansStore.Benchmarks;

/// <summary>Samples the allocations of running processes until its input ends, and prints their sums for <c>run.py allocations</c>.</summary>
internal static class AllocationTrace
{
    public static async Task RunAsync(IEnumerable<int> processes)
    {
        var provider = new EventPipeProvider(ClrTraceEventParser.ProviderName, EventLevel.Verbose, (long)ClrTraceEventParser.Keywords.GC);
        var sessions = processes.Select(id => new DiagnosticsClient(id).StartEventPipeSession(provider)).ToList();
        var saving = Task.WhenAll(sessions.Select(static (session, i) => SaveAsync(session, $"{i}.nettrace")));
        Console.WriteLine("ready");
        await Console.In.ReadToEndAsync();
        sessions.ForEach(static session => session.Stop());
        var samples = (await saving).SelectMany(Read);
        foreach (var group in samples.GroupBy(static sample => (sample.Type, sample.Method)))
        {
            Console.WriteLine($"{group.Sum(static each => each.Bytes)}\t{group.Sum(static each => each.Objects)}\t{group.Key.Type}\t{group.Key.Method}");
        }

        sessions.ForEach(static session => session.Dispose());
    }

    private static async Task<string> SaveAsync(EventPipeSession session, string path)
    {
        await using var file = File.Create(path);
        await session.EventStream.CopyToAsync(file);
        return path;
    }

    private static IEnumerable<(string Type, string Method, long Bytes, long Objects)> Read(string path)
    {
        using var log = new TraceLog(TraceLog.CreateFromEventPipeDataFile(path));
        foreach (var each in log.Events)
        {
            if (each is GCAllocationTickTraceData sample)
            {
                yield return (sample.TypeName, CallerOf(sample.CallStack()), sample.AllocationAmount64, sample.AllocationAmount64 / sample.ObjectSize);
            }
            else if (each is GCHeapStatsTraceData heap)
            {
                yield return ("survivors", "", heap.TotalPromotedSize0, 0);
            }
        }
    }

    /// <summary>Returns the innermost method outside the base library.</summary>
    private static string CallerOf(TraceCallStack? stack) =>
        stack is null ? ""
        : stack.CodeAddress.FullMethodName is { Length: > 0 } name && !name.StartsWith("System.", StringComparison.Ordinal) ? name.Split('(')[0]
        : CallerOf(stack.Caller);
}
