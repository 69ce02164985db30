using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;

namespace OrleansStore.Cli.Processes;

/// <summary>The arguments and the environment of this process as bytes. The runtime decodes both as UTF-8 and silently replaces invalid bytes.</summary>
/// <remarks>This file is also compiled into the server.</remarks>
internal static class ProcessText
{
    private const string LinuxCommandLine = "/proc/self/cmdline";

    /// <summary>Returns the bytes from which the runtime decoded the arguments of <c>Main</c>.</summary>
    public static byte[][] ReadArguments(IReadOnlyList<string> decoded)
    {
        // Invalid bytes always leave a replacement character behind.
        var all = !decoded.Any(static argument => argument.Contains('\uFFFD', StringComparison.Ordinal)) ? null
            : OperatingSystem.IsMacOS() ? ReadVector(Marshal.ReadIntPtr(GetMacArguments()))
            : OperatingSystem.IsLinux() && File.Exists(LinuxCommandLine) ? Split(File.ReadAllBytes(LinuxCommandLine))
            : null;

        // The arguments of the dotnet host come first.
        return all is not null && all.Count >= decoded.Count ? [.. all.TakeLast(decoded.Count)] : [.. decoded.Select(Encoding.UTF8.GetBytes)];
    }

    /// <summary>Returns the environment as entries of the form <c>NAME=VALUE</c>.</summary>
    public static List<byte[]> ReadEnvironment()
    {
        if (!OperatingSystem.IsWindows() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "environ", out var environ))
        {
            return ReadVector(Marshal.ReadIntPtr(environ));
        }

        var variables = Environment.GetEnvironmentVariables();
        return [.. variables.Keys.Cast<string>().Select(name => Encoding.UTF8.GetBytes($"{name}={variables[name]}"))];
    }

    /// <summary>Returns the names of the environment variables that are not valid UTF-8.</summary>
    public static IEnumerable<string> FindInvalidVariables() =>
        ReadEnvironment().Where(static entry => !Utf8.IsValid(entry)).Select(static entry => Encoding.UTF8.GetString(entry).Split('=')[0]);

    /// <summary>Describes the first argument that is not valid UTF-8, without its text, which may be a password. Returns null if all are valid.</summary>
    public static string? FindInvalidArgument(IEnumerable<byte[]> arguments)
    {
        foreach (var (index, argument) in arguments.Index())
        {
            Utf8.ToUtf16(argument, new char[argument.Length], out var validBytes, out _, replaceInvalidSequences: false);
            if (validBytes < argument.Length)
            {
                return $"Argument {index + 1} is not valid UTF-8: its byte {validBytes + 1} is 0x{argument[validBytes]:X2}.";
            }
        }

        return null;
    }

    private static List<byte[]> Split(ReadOnlySpan<byte> terminatedStrings)
    {
        List<byte[]> strings = [];
        for (int end; (end = terminatedStrings.IndexOf((byte)0)) >= 0; terminatedStrings = terminatedStrings[(end + 1)..])
        {
            strings.Add(terminatedStrings[..end].ToArray());
        }

        return strings;
    }

    private static List<byte[]> ReadVector(nint vector)
    {
        List<byte[]> strings = [];
        for (nint text; vector != 0 && (text = Marshal.ReadIntPtr(vector)) != 0; vector += nint.Size)
        {
            var bytes = new byte[(int)GetLength(text)];
            Marshal.Copy(text, bytes, 0, bytes.Length);
            strings.Add(bytes);
        }

        return strings;
    }

    [DllImport("libc", EntryPoint = "strlen")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nuint GetLength(nint text);

    // char ***_NSGetArgv(void): crt_externs.h.
    [DllImport("libc", EntryPoint = "_NSGetArgv")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint GetMacArguments();
}
