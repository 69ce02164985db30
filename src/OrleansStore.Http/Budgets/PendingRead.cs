using System.IO.Pipelines;

namespace OrleansStore.Http.Budgets;

/// <summary>Cancels a pending read of a body from outside the request.</summary>
internal static class PendingRead
{
    /// <summary>Cancels the pending read of a reader, or its next read. Has no effect if the request has ended or its connection is closed.</summary>
    /// <remarks>
    /// The caller is a timer or another request. The server's reader throws the exception that ended its connection, which must not reach that caller.
    /// </remarks>
    public static void Cancel(PipeReader reader)
    {
        try
        {
            reader.CancelPendingRead();
        }
        catch (Exception reason) when (reason is IOException or InvalidOperationException or OperationCanceledException)
        {
            // No read is pending any more. ObjectDisposedException derives from InvalidOperationException.
        }
    }
}
