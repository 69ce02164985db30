using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace OrleansStore.Storage.Encryption;

/// <summary>The source of keys, salts and nonces.</summary>
/// <remarks>
/// On Linux, <see cref="RandomNumberGenerator"/> is OpenSSL's generator. Its state is in process memory, so it repeats its output when a virtual machine is
/// restored or cloned. The kernel reseeds its generator in that case. The source cannot be replaced in tests, because a seeded one would repeat nonces.
/// </remarks>
internal static class KernelRandom
{
    private const int Interrupted = 4;

    /// <exception cref="CryptographicException">The operating system provides no random bytes.</exception>
    public static void Fill(Span<byte> target)
    {
        if (!OperatingSystem.IsLinux())
        {
            RandomNumberGenerator.Fill(target);
            return;
        }

        while (!target.IsEmpty)
        {
            var count = GetRandom(ref MemoryMarshal.GetReference(target), (nuint)target.Length, 0);
            if (count >= 0)
            {
                target = target[(int)count..];
            }
            else if (Marshal.GetLastPInvokeError() is var error && error != Interrupted)
            {
                throw new CryptographicException($"The kernel provides no random bytes: {Marshal.GetPInvokeErrorMessage(error)}");
            }
        }
    }

    // The source generator would need unsafe code in the whole project.
#pragma warning disable SYSLIB1054
    [DllImport("libc", EntryPoint = "getrandom", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint GetRandom(ref byte buffer, nuint length, uint flags);
#pragma warning restore SYSLIB1054
}
