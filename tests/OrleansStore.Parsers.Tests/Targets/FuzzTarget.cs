using System.Text;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>A parser, its valid inputs, and the exceptions that the server turns into a clear refusal.</summary>
/// <remarks>Constructors and field initializers must not call the product, because instrumented code can run only inside the fuzzer's callback.</remarks>
internal abstract class FuzzTarget
{
    public const int MaxInputBytes = 16 * 1024;
    public const int MaxAllocatedBytes = 8 * 1024 * 1024;

    private readonly Lazy<byte[][]> _seeds;

    protected FuzzTarget() => _seeds = new(() =>
    {
        var seeds = CreateSeeds();
        Array.ForEach(seeds, Parse);
        return seeds;
    });

    public static IReadOnlyDictionary<string, FuzzTarget> All { get; } = new Dictionary<string, FuzzTarget>
    {
        ["s3-signature"] = new S3SignatureTarget(),
        ["s3-chunks"] = new S3ChunksTarget(),
        ["s3-xml"] = new S3XmlTarget(),
        ["s3-form"] = new S3FormTarget(),
        ["s3-settings"] = new S3SettingsTarget(),
        ["dns"] = new DnsTarget(),
        ["frames"] = new FramesTarget(),
        ["etcd-json"] = new EtcdJsonTarget(),
        ["backup-manifest"] = new ManifestTarget(),
        ["backup-chunk"] = new ChunkTarget(),
    };

    /// <summary>The valid inputs. It throws if the parser refuses one.</summary>
    public byte[][] AcceptedSeeds => _seeds.Value;

    /// <summary>Returns the refusal of an input, or null if it is accepted. It throws for any other failure, and for excessive allocation.</summary>
    public Exception? Run(byte[] input)
    {
        // The seeds run first, so that the parser's initialization does not count against this input.
        Assert.NotEmpty(AcceptedSeeds);
        Exception? refusal = null;
        var before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            Parse(input);
        }
        catch (Exception failure) when (IsRefusal(failure))
        {
            refusal = failure;
        }

        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.True(allocated <= MaxAllocatedBytes, $"An input of {input.Length} bytes allocated {allocated} bytes.");
        return refusal;
    }

    protected static byte[][] Utf8(params string[] texts) => Array.ConvertAll(texts, text => Encoding.UTF8.GetBytes(text));

    protected abstract byte[][] CreateSeeds();

    /// <summary>Parses an input without changing it. All bytes are in memory, so the work stays on the calling thread.</summary>
    protected abstract Task ParseAsync(byte[] input);

    protected virtual bool IsRefusal(Exception failure) => failure is InvalidDataException;

    private void Parse(byte[] input) => ParseAsync(input).GetAwaiter().GetResult();
}
