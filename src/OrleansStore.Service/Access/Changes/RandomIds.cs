using System.Globalization;
using System.Security.Cryptography;

namespace OrleansStore.Service.Access.Changes;

/// <summary>Draws the ids of users and credentials.</summary>
internal static class RandomIds
{
    /// <summary>Returns an id that is neither that of the anonymous user nor that of the root token.</summary>
    public static ulong NewUserId() => (Next() % (Caller.RootId - 1)) + 1;

    public static string NewCredentialId() => Next().ToString("x16", CultureInfo.InvariantCulture);

    private static ulong Next() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
}
