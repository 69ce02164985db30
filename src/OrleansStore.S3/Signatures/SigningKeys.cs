using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.S3.Signatures;

/// <summary>Caches signing keys, which take four HMACs to derive and change only once a day.</summary>
/// <remarks>Clients choose the scope, so the number of slots is fixed. Safe for concurrent use.</remarks>
internal sealed class SigningKeys
{
    private const int SlotCount = 256;

    private readonly Entry?[] _slots = new Entry?[SlotCount];

    public byte[] Get(string secret, string scope)
    {
        ref var slot = ref _slots[HashCode.Combine(secret, scope) & (SlotCount - 1)];
        if (Volatile.Read(ref slot) is { } entry && entry.Scope == scope && RequestSignature.AreEqual(entry.Secret, secret))
        {
            return entry.Key;
        }

        var key = scope.Split('/')
            .Aggregate(Encoding.UTF8.GetBytes("AWS4" + secret), static (last, step) => HMACSHA256.HashData(last, Encoding.UTF8.GetBytes(step)));
        Volatile.Write(ref slot, new Entry(secret, scope, key));
        return key;
    }

    private sealed record Entry(string Secret, string Scope, byte[] Key);
}
