using System.ComponentModel;
using System.Runtime.InteropServices;

namespace OrleansStore.Cli.Supervision;

/// <summary>Starts a program by the rules of <c>execvp</c>, as <c>env</c> and <c>flock</c> do.</summary>
/// <remarks>
/// <see cref="System.Diagnostics.Process"/> searches the current directory first, passes an ignored SIGPIPE on, and re-encodes the arguments.
/// <c>posix_spawnp</c> does not run scripts that lack a shebang.
/// </remarks>
internal sealed class ProgramSpawner
{
    private const short SetProcessGroup = 0x02;
    private const short SetSignalDefaults = 0x04;

    // The structures are opaque. 1 KiB is three times their size in any C library.
    private readonly long[] _attributes = new long[128];
    private readonly long[] _fileActions = new long[128];

    /// <param name="createsGroup">Whether the program becomes the leader of a new process group.</param>
    /// <param name="defaultSignals">The signals that get their default action. Other signals that this process ignores stay ignored.</param>
    /// <param name="closedDescriptors">The descriptors that the program must not inherit.</param>
    public ProgramSpawner(bool createsGroup, IEnumerable<int> defaultSignals, IEnumerable<int> closedDescriptors)
    {
        // glibc's posix_spawn ignores its two internal signals in the child unless they are listed here, and sigaddset refuses to list them.
        var signals = new ulong[16];
        foreach (var signal in OperatingSystem.IsLinux() ? defaultSignals.Concat([32, 33]) : defaultSignals)
        {
            signals[0] |= 1UL << (signal - 1);
        }

        Check(Libc.InitAttributes(_attributes));
        Check(Libc.SetDefaultSignals(_attributes, signals));
        Check(Libc.SetFlags(_attributes, (short)(SetSignalDefaults | (createsGroup ? SetProcessGroup : 0))));
        Check(Libc.InitFileActions(_fileActions));
        foreach (var descriptor in closedDescriptors)
        {
            Check(Libc.AddCloseAction(_fileActions, descriptor));
        }
    }

    /// <summary>Starts the program and returns its process id.</summary>
    /// <exception cref="Win32Exception">The program was not found or cannot be executed.</exception>
    public int Spawn(IReadOnlyList<byte[]> arguments, IReadOnlyList<byte[]> environment)
    {
        var failure = Libc.NoSuchFile;
        var isSearched = !arguments[0].Contains((byte)'/');
        foreach (var path in isSearched ? FindCandidates(arguments[0], environment) : [arguments[0]])
        {
            var error = TrySpawn(path, arguments, environment, out var process);
            if (error == Libc.NotExecutableFormat)
            {
                var shell = "/bin/sh"u8.ToArray();
                error = TrySpawn(shell, [shell, path, .. arguments.Skip(1)], environment, out process);
            }

            if (error == 0)
            {
                return process;
            }

            if (!isSearched || error is not (Libc.NoSuchFile or Libc.NotADirectory or Libc.AccessDenied))
            {
                throw new Win32Exception(error);
            }

            failure = error == Libc.AccessDenied ? error : failure;
        }

        throw new Win32Exception(failure);
    }

    private static List<byte[]> FindCandidates(byte[] name, IReadOnlyList<byte[]> environment)
    {
        var variable = environment.FirstOrDefault(static entry => entry.AsSpan().StartsWith("PATH="u8));
        ReadOnlySpan<byte> directories = variable is null ? "/bin:/usr/bin"u8 : variable.AsSpan("PATH=".Length);
        List<byte[]> candidates = [];
        foreach (var range in directories.Split((byte)':'))
        {
            // An empty entry means the current directory.
            candidates.Add(directories[range].IsEmpty ? name : [.. directories[range], (byte)'/', .. name]);
        }

        return name.Length == 0 ? [] : candidates;
    }

    private static nint[] Allocate(IReadOnlyList<byte[]> strings)
    {
        var vector = new nint[strings.Count + 1];
        for (var i = 0; i < strings.Count; i++)
        {
            vector[i] = Marshal.AllocHGlobal(strings[i].Length + 1);
            Marshal.Copy(strings[i], 0, vector[i], strings[i].Length);
            Marshal.WriteByte(vector[i], strings[i].Length, 0);
        }

        return vector;
    }

    private static void Check(int error)
    {
        if (error != 0)
        {
            throw new Win32Exception(error);
        }
    }

    private int TrySpawn(byte[] path, IReadOnlyList<byte[]> arguments, IReadOnlyList<byte[]> environment, out int process)
    {
        var (argumentVector, environmentVector) = (Allocate(arguments), Allocate(environment));
        var error = Libc.Spawn(out process, [.. path, 0], _fileActions, _attributes, argumentVector, environmentVector);
        Array.ForEach(argumentVector, Marshal.FreeHGlobal);
        Array.ForEach(environmentVector, Marshal.FreeHGlobal);
        return error;
    }
}
