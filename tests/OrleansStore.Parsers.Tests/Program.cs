using OrleansStore.Parsers.Tests.Targets;
using SharpFuzz;

namespace OrleansStore.Parsers.Tests;

internal static class Program
{
    private static int Main(string[] args)
    {
        switch (args, args.Length > 1 ? FuzzTarget.All.GetValueOrDefault(args[1]) : null)
        {
            case (["list"], _):
                Console.WriteLine(string.Join('\n', FuzzTarget.All.Keys));
                return 0;
            case (["seeds", _, var folder], { } target):
                Directory.CreateDirectory(folder);
                foreach (var (index, seed) in target.AcceptedSeeds.Index())
                {
                    File.WriteAllBytes(Path.Combine(folder, $"seed-{index}"), seed);
                }

                return 0;
            case (["replay", _, var file], { } target):
                Console.WriteLine(target.Run(File.ReadAllBytes(file)) is { } refusal ? $"Refused: {refusal.Message}" : "Accepted.");
                return 0;
            case (["fuzz", _], { } target):
                // A child process runs the inputs, so that the fuzzer survives a hang or a stack overflow.
                var buffer = new byte[FuzzTarget.MaxInputBytes];
                Fuzzer.OutOfProcess.Run((Stream input) => target.Run(buffer[..input.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)]));
                return 0;
            default:
                Console.Error.WriteLine("Usage: list | seeds TARGET FOLDER | replay TARGET FILE | fuzz TARGET");
                return 2;
        }
    }
}
