using System.Globalization;
using System.Security.Cryptography;

namespace OrleansStore.Service.Access.Changes;

/// <summary>Draws the ids of users and credentials.</summary>
internal static class RandomIds
{
    /// <summary>Returns an id that is neither that of the anonymous user nor that of the root token.</summary>
    /// <remarks>It always has 19 digits. If the size of its record varied, a simulated run could not be repeated.</remarks>
    public static ulong NewUserId() => 1_000_000_000_000_000_000 + (Next() % 9_000_000_000_000_000_000);

    public static string NewCredentialId() => Next().ToString("x16", CultureInfo.InvariantCulture);

    private static ulong Next() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
}
