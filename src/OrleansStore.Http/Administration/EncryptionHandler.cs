using OrleansStore.Contract;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Administration;

/// <summary>Reports the encryption at rest of this datacenter, and rotates its data key.</summary>
internal static class EncryptionHandler
{
    public static Task ReadAsync(Exchange exchange) => AnswerAsync(exchange, new EncryptionStatusRequest());

    /// <summary>Adds a data key. A repeated request only adds another one, so it needs no id.</summary>
    public static Task RotateAsync(Exchange exchange) => AnswerAsync(exchange, new RotateDataKeyRequest());

    private static async Task AnswerAsync(Exchange exchange, StoreRequest<EncryptionStatus> request)
    {
        exchange.ReadQuery();
        var status = await exchange.AdministerAsync(request);
        await Reply.JsonAsync(exchange, new EncryptionAnswer(
            status.Datacenter,
            NameOf(status.State),
            [.. status.Keys.Select(static key => new DataKeyEntry(key.Id, ToWallTime(key.Created), key.Bytes))],
            status.MasterKey,
            status.PlaintextBytes,
            status.NextRotation is { } next ? ToWallTime(next) : null,
            status.Problem,
            status.PlaintextBlocks));
    }

    private static WallTime ToWallTime(DateTimeOffset time) => new(time.ToUnixTimeMilliseconds());

    public static string NameOf(EncryptionState state) => state switch
    {
        EncryptionState.Off => EncryptionAnswer.Off,
        EncryptionState.Starting => EncryptionAnswer.Starting,
        EncryptionState.Encrypting => EncryptionAnswer.Encrypting,
        EncryptionState.Rotating => EncryptionAnswer.Rotating,
        EncryptionState.Encrypted => EncryptionAnswer.Encrypted,
        _ => throw new ArgumentOutOfRangeException(nameof(state), state, "The state has no name."),
    };
}
