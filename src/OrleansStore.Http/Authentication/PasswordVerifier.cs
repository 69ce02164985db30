using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Caching.Memory;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Http.Authentication;

/// <summary>Checks passwords one at a time, so that logins use at most one processor. Safe for concurrent use.</summary>
/// <remarks>
/// Unlike a token, a password can be guessed. After too many wrong ones for a user from an address, that pair is refused without a check.
/// <para>The address alone would not do, because many programs share the address of a proxy.</para>
/// </remarks>
internal sealed class PasswordVerifier(FailureLimiter failures) : IDisposable
{
    private const int MaxQueuedChecks = 1024;

    private static readonly MemoryCacheEntryOptions CacheEntry = new() { Size = 1, SlidingExpiration = TimeSpan.FromMinutes(15) };

    private readonly ConcurrencyLimiter _turns = new(new() { PermitLimit = 1, QueueLimit = MaxQueuedChecks });

    // Clients of etcd log in for each connection or stream, so the tokens of correct passwords are cached.
    private readonly MemoryCache _tokens = new(new MemoryCacheOptions { SizeLimit = AccessLimits.MaxUsers });
    private readonly byte[] _cacheKey = RandomNumberGenerator.GetBytes(32);

    /// <summary>Returns the token of a correct password, or null. It takes as long for a user without a password as for a wrong password.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the user is limited at this address, or too many checks are waiting.</exception>
    public async ValueTask<string?> VerifyAsync(string user, StoredCredential? stored, string password, IPAddress? address, CancellationToken cancellationToken)
    {
        // The limit and the cache are consulted within the turn, or concurrent guesses would pass before the first failure is counted.
        using var turn = await _turns.AcquireAsync(1, cancellationToken);
        if (!turn.IsAcquired || failures.IsLimited(address, user))
        {
            throw new StoreException(ErrorCode.Throttled, "Too many logins are waiting or have failed, so wait before a retry.", isTransient: true);
        }

        var key = (stored?.Hash, Convert.ToHexString(HMACSHA256.HashData(_cacheKey, Encoding.UTF8.GetBytes(password))));
        var token = _tokens.Get<string>(key) ?? PasswordToken.Derive(password, stored?.Salt).Token;
        if (TokenHash.Of(token) == stored?.Hash)
        {
            return _tokens.Set(key, token, CacheEntry);
        }

        _ = failures.TryCount(address, user);
        return null;
    }

    public void Dispose()
    {
        _turns.Dispose();
        _tokens.Dispose();
    }
}
