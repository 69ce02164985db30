using System.Security.Cryptography;

namespace OrleansStore.Service.Access.Tables;

/// <summary>The secret of an S3 key. Verifying a signature needs the secret itself, so a hash cannot replace it. Its text form does not show it.</summary>
internal sealed record S3Secret(string Value)
{
    // Letters and digits need no quoting in any client's configuration. Forty of them have 238 random bits.
    public static S3Secret Create() => new(RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", 40));

    public override string ToString() => "(secret)";
}
