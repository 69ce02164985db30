namespace OrleansStore.Simulation.Workloads.Files;

/// <summary>Returns some bytes and then fails, like the body of a request whose connection is lost.</summary>
internal sealed class BrokenStream(byte[] bytes) : MemoryStream(bytes)
{
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        Position < Length ? base.ReadAsync(buffer, cancellationToken) : throw new StoreException(ErrorCode.BadRequest, "The sender has gone.");
}
