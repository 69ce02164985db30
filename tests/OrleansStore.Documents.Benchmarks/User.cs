using System.Security.Cryptography;

namespace OrleansStore.Documents.Benchmarks;

/// <summary>A document of about 200 bytes. Its email address has a unique index, and its team and score have a compound one.</summary>
internal sealed record User(string Id, string Email, string Team, long Score, string About)
{
    public const int Teams = 100;

    public static string IdOf(int number) => $"u{number}";

    public static string EmailOf(int number) => $"{number}@example.org";

    public static string TeamOf(int number) => $"t{number % Teams}";

    /// <summary>Returns the same document for a number on every side. Its text does not compress.</summary>
    public static User Create(int number) =>
        new(IdOf(number), EmailOf(number), TeamOf(number), number * 7919L % 100_003, Convert.ToHexString(SHA512.HashData(BitConverter.GetBytes(number))));
}
