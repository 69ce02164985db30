using Orleans.Serialization.Invocation;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Abstractions.Requests;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Files;

namespace OrleansStore.Grains.Routing;

/// <summary>Refuses a large write of a cluster client while those in progress have used up their memory. Orleans reads every request that arrives.</summary>
internal sealed class RequestLimit(CallMemory memory) : IIncomingGrainCallFilter
{
    private const string Reason = "Too many large writes are in progress. Nothing was changed. Try again later.";

    private long _bytes;

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.Grain is RouterGrain or UploadGrain && ClusterClientGate.IsFromClusterClient(context))
        {
            for (var i = 0; i < context.Request.GetArgumentCount(); i++)
            {
                var argument = context.Request.GetArgument(i);
                if (SizeOf(argument) is > ReplySize.FreeBytes and var bytes)
                {
                    return LimitAsync(context, bytes, isFile: argument is IHasBody);
                }
            }
        }

        return context.Invoke();
    }

    private static long SizeOf(object? argument) => argument switch
    {
        Transaction transaction => transaction.AllOperations.Sum(static step => (long)step.Key.Bytes.Length + step.Value.Length),
        CommitFiles commit => SizeOf(commit.Transaction),
        PutGroup group => SizeOf(group.Transaction),
        IHasBody write => FileBatches.LengthOf(write.Body.Pieces),
        _ => 0,
    };

    private static Response Refuse<T>(T? result)
        where T : class => Response.FromResult(new RouterAnswer<T> { Result = result, TransientError = ErrorCode.Throttled, Detail = Reason });

    private async Task LimitAsync(IIncomingGrainCallContext context, long bytes, bool isFile)
    {
        // The last request may exceed the capacity, so any size fits.
        var fits = Interlocked.Add(ref _bytes, bytes) - bytes < memory.Plan.BodyBytes;
        try
        {
            if (fits)
            {
                await context.Invoke();
            }
            else
            {
                (context.Grain as UploadGrain)?.EndIfUnused();
                context.Response = isFile ? Refuse<FileOutcome>(null) : Refuse(new WriteResult(WriteStatus.Throttled, Revision.None));
            }
        }
        finally
        {
            Interlocked.Add(ref _bytes, -bytes);
        }
    }
}
