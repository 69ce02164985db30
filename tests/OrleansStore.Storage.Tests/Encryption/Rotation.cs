using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Tests.Encryption;

/// <summary>The loop of the rewriting job.</summary>
internal static class Rotation
{
    /// <summary>Rewrites all that can be rewritten now, and drops the unused keys.</summary>
    public static async ValueTask<KeyUsage> RunAsync(this StorageEncryption encryption)
    {
        for (var steps = 0; await encryption.RewriteAsync(CancellationToken.None) > 0; steps++)
        {
            Assert.True(steps < 1000, "the rewriting does not end");
        }

        return await encryption.DropUnusedKeysAsync(CancellationToken.None);
    }

    public static ValueTask<bool> AddKeyAsync(this StorageEncryption encryption) => encryption.RotateAsync(TimeSpan.Zero, CancellationToken.None);
}
