using OrleansStore.Files.Silos;
using OrleansStore.S3.Errors;
using OrleansStore.Service;

namespace OrleansStore.S3.Exchanges;

/// <summary>Knows whether the store encrypts at rest, which is what S3 calls encryption with the server's keys. Safe for concurrent use.</summary>
/// <param name="store">The store, whose warnings show if another datacenter has no master key.</param>
/// <param name="hasKey">Whether this datacenter has one.</param>
/// <param name="time">The clock.</param>
internal sealed class StoreEncryption(IStoreService store, bool hasKey, TimeProvider time)
{
    public const string Header = "x-amz-server-side-encryption";
    public const string Algorithm = "AES256";

    // Collecting the warnings costs too much for every request.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1);

    private volatile Finding? _latest;

    public bool IsOn => hasKey && (_latest is { } known && time.GetElapsedTime(known.Timestamp) < Lifetime ? known : Compare()).IsUniform;

    public void Require()
    {
        if (!IsOn)
        {
            throw S3Error.NotImplemented.With(
                $"{Algorithm} needs encryption at rest, but {(hasKey ? "another" : "this")} datacenter runs without --encryption-key-file or " +
                "--encryption-key-command. Nothing was changed.");
        }
    }

    private Finding Compare() => _latest = new(!store.Readiness.Reasons.Any(SiloDifferences.IsAboutEncryption), time.GetTimestamp());

    private sealed record Finding(bool IsUniform, long Timestamp);
}
