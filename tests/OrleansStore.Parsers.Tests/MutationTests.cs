using System.Text;
using OrleansStore.Parsers.Tests.Targets;

namespace OrleansStore.Parsers.Tests;

[Trait("Category", "Property")]
public sealed class MutationTests
{
    private const int Inputs = 2000;

    private static readonly string[] Tokens =
        ["-1", "2147483647", "9223372036854775807", "ffffffffffffffff", "null", "\\ud800", "&#xD800;", "%ff", "\r\n", "\0", "\u00c0\u000c", "\u00ff\u00ff"];

    public static TheoryData<string> Names => [.. FuzzTarget.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Parser_AcceptsItsSeeds(string name) => Assert.All(FuzzTarget.All[name].AcceptedSeeds, seed => Assert.Null(FuzzTarget.All[name].Run(seed)));

    [Theory]
    [MemberData(nameof(Names))]
    public void Parser_AcceptsOrRefusesInBoundedMemory_WhenSeedsAreMutated(string name)
    {
        var (target, random, refused) = (FuzzTarget.All[name], new Random(1), 0);
        for (var i = 0; i < Inputs; i++)
        {
            var input = target.AcceptedSeeds[i % target.AcceptedSeeds.Length];
            for (var left = random.Next(1, 4); left > 0; left--)
            {
                input = [.. Mutate(input, random).Take(FuzzTarget.MaxInputBytes)];
            }

            if (Record.Exception(() => refused += target.Run(input) is null ? 0 : 1) is { } failure)
            {
                Assert.Fail($"{failure}\nDecode this base64 into a file, and run this project with 'replay {name} FILE':\n{Convert.ToBase64String(input)}");
            }
        }

        Assert.InRange(refused, 1, Inputs - 1);
    }

    private static byte[] Mutate(byte[] input, Random random)
    {
        var start = random.Next(input.Length + 1);
        var end = Math.Min(input.Length, start + random.Next(1, 12));
        return random.Next(6) switch
        {
            0 => input[..start],
            1 => [.. input[..start], .. input[end..]],
            2 => [.. input[..start], .. Enumerable.Repeat(input[start..end], 2 << random.Next(9)).SelectMany(piece => piece), .. input[end..]],
            3 => [.. input[..start], .. Encoding.Latin1.GetBytes(Tokens[random.Next(Tokens.Length)]), .. input[random.Next(start, end + 1)..]],
            4 => [.. input[..start], (byte)random.Next(256), .. input.Skip(start + 1)],
            _ => [.. input.Select((value, index) => index == start ? (byte)(value ^ (1 << random.Next(8))) : value)],
        };
    }
}
