using System.Text;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Testing;

/// <summary>Master keys that are generated from numbers, so that a test can name them.</summary>
public static class TestKeys
{
    /// <summary>Returns the keys with these numbers. The first one is current.</summary>
    public static MasterKeys Of(params int[] numbers) =>
        MasterKeys.Parse(Encoding.ASCII.GetBytes(string.Join('\n', numbers.Select(number => Convert.ToBase64String(BytesOf(number))))), "The test's keys");

    /// <summary>Returns the bytes of one key.</summary>
    public static byte[] BytesOf(int number) => new Prng((ulong)number + 1).NextBytes(32);
}
