using System.IO.Pipelines;

namespace OrleansStore.Files.Channels;

/// <summary>An authenticated duplex byte stream to a neighbor.</summary>
internal interface IBlockConnection : IAsyncDisposable
{
    PipeReader Input { get; }

    PipeWriter Output { get; }

    /// <summary>Returns whether an exception of <see cref="Input"/> or <see cref="Output"/> means that the connection broke.</summary>
    bool IsFailure(Exception exception);

    /// <summary>Ends pending reads and writes. It is safe from any thread, and can be repeated.</summary>
    void Abort();
}
