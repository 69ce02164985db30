using System.Security.Cryptography;
using System.Text;
using OrleansStore.Files.Contents;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Names;

/// <summary>
/// The record that remembers the answer to a request with an idempotency key. It is in the bucket of the name and is written by the same transaction, so it
/// has the same revision. A refusal is recorded too, which keeps a delayed earlier attempt from taking effect afterwards.
/// </summary>
/// <remarks>
/// The request ids of the engine cannot do this, because the attempts of a file request differ in their content ids and in the revisions that they compare.
/// The value has a hash of the request (16 bytes), the error code or 0 (1) and the durability (1), and then the file's header or the error's message.
/// <para>If the file has been deleted and the history no longer has the write, a repeated response says that it did not create the file.</para>
/// </remarks>
internal sealed class Receipt
{
    private const int HashBytes = 16;
    private const int FixedBytes = HashBytes + 2;

    private readonly FileScope _scope;
    private readonly StoreKey _name;
    private readonly StoreKey _key;
    private readonly byte[] _request;

    /// <param name="scope">The request.</param>
    /// <param name="name">The name that it changes.</param>
    /// <param name="idempotencyKey">The caller's key. Users and paths have separate keys.</param>
    /// <param name="request">A text that is equal for all attempts of one request.</param>
    public Receipt(FileScope scope, StoreKey name, string idempotencyKey, string request)
    {
        var user = InternalPrincipal.UserIdOf(scope.Records.Context.Principal);
        (_scope, _name, _request) = (scope, name, Hash(request));
        _key = ContentKeys.Of(ContentKind.Receipt, FileHash.BitsOf(name.Bytes.Span), Hash($"{user}\0{idempotencyKey}\0{name.GetText()}"));
    }

    /// <summary>Whether an error is the result of the request, as opposed to an obstacle that a repetition may overcome.</summary>
    public static bool IsFinal(ErrorCode code) => code is ErrorCode.PreconditionFailed or ErrorCode.NotFound or ErrorCode.LockLost or ErrorCode.LeaseEnded
        or ErrorCode.FileChanged or ErrorCode.UploadNotFound or ErrorCode.InvalidPart or ErrorCode.Compacted;

    /// <summary>Makes a plan fail if the request already has an answer.</summary>
    public void RequireNone(FilePlan plan) => plan.Require(Guard.NotExists(_key), FileTerms.Unmet);

    /// <summary>Records the answer of a plan.</summary>
    public void Add(FilePlan plan, StoreFileInfo file, int durability) => plan.Add(Put(0, durability, FileRecordLayout.Encode(file, []), file.ContentType));

    /// <summary>Returns the answer of an earlier attempt. If there is none, it returns null, and a final failure becomes the answer of all attempts.</summary>
    /// <exception cref="StoreException">The error of the earlier attempt, or <see cref="ErrorCode.IdempotencyMismatch"/>.</exception>
    public async ValueTask<FileWriteResult?> SettleAsync(StoreException failure, CancellationToken cancellationToken)
    {
        var records = _scope.Records;
        var refusal = Transaction.Of(Put(failure.Code, 0, Encoding.UTF8.GetBytes(failure.Message), null), Guard.NotExists(_key));
        if ((IsFinal(failure.Code) && await records.TryWriteAsync(refusal, cancellationToken))
            || await records.GetAsync(_key, cancellationToken) is not { } receipt)
        {
            return null;
        }

        var value = receipt.Value;
        if (!value.Span.StartsWith(_request))
        {
            throw new StoreException(ErrorCode.IdempotencyMismatch, "The idempotency key was already used for another request to this path. Nothing changed.");
        }

        if (value.Span[HashBytes] is not 0 and var code)
        {
            throw new StoreException((ErrorCode)code, Encoding.UTF8.GetString(value.Span[FixedBytes..]));
        }

        var name = await records.GetAsync(_name, cancellationToken);
        if (name is null || name.CreateRevision > receipt.CreateRevision)
        {
            // The file was deleted since. Only the history still shows whether the request created it.
            name = await new FileVersions(_scope, _name).FindInHistoryAsync(receipt.CreateRevision, name, cancellationToken);
        }

        var file = name?.ModifyRevision == receipt.CreateRevision
            ? FileRecordLayout.Decode(name)
            : FileRecordLayout.Decode(_name.GetText(), value.Span[FixedBytes..], receipt.ContentType, receipt.CreateRevision);
        return new FileWriteResult(file, name?.CreateRevision == receipt.CreateRevision, value.Span[HashBytes + 1]);
    }

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text))[..HashBytes];

    private Operation Put(ErrorCode code, int durability, byte[] rest, string? contentType) =>
        Operation.Put(_key, (byte[])[.. _request, (byte)code, (byte)durability, .. rest], contentType, Expiry.After(_scope.Options.ReceiptTimeToLive));
}
