using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;

namespace OrleansStore.Buckets.Tests.Commands;

/// <summary>The bytes of commands as written by format version 1. Logs in the field hold them: they are only ever added to.</summary>
[Trait("Category", "Conformance")]
public sealed class GoldenCommandTests
{
    private static readonly WallTime Stamp = new(0x0102_0304_0506);
    private static readonly SessionId Session = SessionId.Create(new WallTime(0x0A0B_0C0D_0E0F), 0x1011, 0x1213_1415_1617_1819);

    private static readonly PartId Part = new(new WallTime(0x0304_0506_0708), new UInt128(0x1011, 0x1213_1415_1617_1819));

    public static TheoryData<string, string> Names => new()
    {
        { "advance time", "01 03 060504030201 0000" },
        { "raise feature level", "01 04 0605040302010000 0100" },
        { "settle session", "01 02 0605040302010000 02 19181716151413121110 0F0E0D0C0B0A 0700000000000000 0000000000000000 00" },
        { "settle key", "01 02 0605040302010000 03 03 612062 01 0807060504030000" },
        { "put", "01 01 0605040302010000 02 19181716151413121110 0F0E0D0C0B0A 0700000000000000 0500000000000000 00 01" +
            "01 02000000 0300 6B6579 EFBEADDE 02 E803000000000000 01 0F0E0D0C0B0A09080706050403020100 0A 746578742F706C61696E 02000000 00FF" },
        { "every guard and operation", "01 01 0605040302010000 03 01 6B 05 03" +
            "01 00000000 0100 61" +
            "02 00000000 0100 62" +
            "03 00000000 0100 63 02 0100000000000000 FFFFFFFFFFFFFFFF" +
            "04 01000000 0100 64 01 0900000000000000" +
            "05 00000000 0100 65 01000000 76" +
            "01 00000000 0100 66 00000000 01 00 00 00000000" +
            "02 00000000 0100 67" +
            "01 00000000 0100 68 00000000 03 0807060504030000 02 01000000000000000000000000000000 00 00000000" },
        { "lock",
            "01 01 0605040302010000 01 00 01 06 01000000 1600 4C 0003 6A6F62 0000000000000000 0102030405060708 02000080 02 E803000000000000 00 00 " +
            "02000000 6D65" },
        { "fenced write", "01 01 0605040302010000 01 01 01 06 01000000 1600 4C 0003 6A6F62 0000000000000009 0102030405060708 02 00000000 0100 61" },
        { "extended", "01 05 0605040302010000 03 01 6B FF 04 03 03" +
            "07 00000000 0100 61 03 03 0500000000000000" +
            "07 00000000 0100 62 04 04 01000000 76" +
            "08 00000000 0200 6B2F 05 01 0700000000000000" +
            "02 00000000 0100 63" +
            "03 00000000 0100 64" +
            "05 00000000 0200 6B2F 0A00" +
            "04 00000000 0100 65 FFFFFFFFFFFFFFFF 0000000000000000 6400000000000000" +
            "05 00000000 0200 6B2F 0000" +
            "02 00000000 0100 66" },
        { "increment with an expiry", "01 05 0605040302010000 01 FF 00 01 00" +
            "84 00000000 0100 65 0200000000000000 0000000000000000 6400000000000000 02 E803000000000000" },
        { "empty second branch", "01 05 0605040302010000 01 FF 01 01 01 01 00000000 0100 61 02 00000000 0100 61" },
        { "prepare",
            "01 06 0605040302010000 0807060504030000 19181716151413121110000000000000 F4010000 01 0300000002000000 0900000000000000 03 01 6B 00 01 02 " +
            "00000000 0100 61" },
        { "resolve", "01 07 0605040302010000 03 0807060504030000 19181716151413121110000000000000 01 0900000000000000 01000000000000000000000000000000" },
        { "no identity", "01 01 0605040302010000 01 00 01 02 00000000 0100 61" },
    };

    [Theory, MemberData(nameof(Names))]
    public void Command_HasTheseBytes(string name, string hex)
    {
        var expected = Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
        Assert.Equal(Convert.ToHexString(expected), Convert.ToHexString(CommandCodec.Encode(Create(name))));
        Assert.Equal(expected, CommandCodec.Encode(CommandCodec.Decode(expected)));
    }

    private static BucketCommand Create(string name) => name switch
    {
        "advance time" => new AdvanceTimeCommand(Stamp),
        "raise feature level" => new RaiseFeatureLevelCommand(Stamp, 1),
        "settle session" => new SettleOutcomeCommand(Stamp, RequestId.ForSession(Session, 7)),
        "settle key" => new SettleOutcomeCommand(Stamp, RequestId.ForKey("a b"), new WallTime(0x0304_0506_0708)),
        "put" => new TransactionCommand(Stamp, new RequestIdentity(RequestId.ForSession(Session, 7), 5), Transaction.Of(Operation.Put(
            Make.Key("key", 2),
            new byte[] { 0, 255 },
            "text/plain",
            Expiry.After(TimeSpan.FromSeconds(1)),
            new RecordOwner(RecordOwnerKind.Lease, new UInt128(0x0001020304050607, 0x08090A0B0C0D0E0F)),
            0xDEADBEEF))),
        "lock" => new TransactionCommand(Stamp, default, Transaction.Of(Operation.Lock(
            new LockToken(Make.Key("job"), Revision.None, 0x0102_0304_0506_0708), TimeSpan.FromSeconds(1), permits: 2, waits: true, Make.Value("me")))),
        "fenced write" => new TransactionCommand(Stamp, default, Transaction.Of(
            Operation.Delete(Make.Key("a")), Guard.HoldsLock(new LockToken(Make.Key("job"), new Revision(9), 0x0102_0304_0506_0708)))),
        "every guard and operation" => new TransactionCommand(Stamp, new RequestIdentity(RequestId.ForKey("k")), new Transaction(
            [
                Guard.Exists(Make.Key("a")),
                Guard.NotExists(Make.Key("b")),
                Guard.RevisionIn(Make.Key("c"), new Revision(1), new Revision(ulong.MaxValue)),
                Guard.RevisionNotIn(Make.Key("d", 1), new Revision(9)),
                Guard.ValueEquals(Make.Key("e"), Make.Value("v")),
            ],
            [
                Operation.Put(Make.Key("f"), default),
                Operation.Delete(Make.Key("g")),
                Operation.Put(
                    Make.Key("h"), default, expiry: Expiry.At(new WallTime(0x0304_0506_0708)), owner: new RecordOwner(RecordOwnerKind.Intent, UInt128.One)),
            ])),
        "extended" => new TransactionCommand(Stamp, new RequestIdentity(RequestId.ForKey("k")), new Transaction(
            [
                Guard.Compare(Make.Key("a"), CompareField.Version, CompareOperator.Less, 5),
                Guard.Compare(Make.Key("b"), CompareOperator.Greater, Make.Value("v")),
                Guard.CompareRange(Make.Key("k/"), CompareField.Count, CompareOperator.Equal, 7),
                Guard.Compare(Make.Key("c"), CompareField.Version, CompareOperator.Equal, 0),
            ],
            [Operation.Get(Make.Key("d")), Operation.GetRange(Make.Key("k/"), 10), Operation.Increment(Make.Key("e"), -1, 0, 100)],
            otherwise: [Operation.CountRange(Make.Key("k/")), Operation.Delete(Make.Key("f"))])),
        "increment with an expiry" => new TransactionCommand(
            Stamp, default, Transaction.Of(Operation.Increment(Make.Key("e"), 2, 0, 100).WithInitialExpiry(Expiry.After(TimeSpan.FromSeconds(1))))),
        "prepare" => new PrepareCommand(Stamp, new TransactionPart(
            Part, [new Participant(new BucketId(3, 2), new WallTime(9))], TimeSpan.FromMilliseconds(500), new RequestIdentity(RequestId.ForKey("k")),
            Transaction.Of(Operation.Delete(Make.Key("a"))))),
        "resolve" => new ResolveCommand(Stamp, Part, PartVerdict.Settle, [new PartId(new WallTime(9), 1)]),
        "empty second branch" =>
            new TransactionCommand(Stamp, default, new Transaction([Guard.Exists(Make.Key("a"))], [Operation.Delete(Make.Key("a"))], otherwise: [])),
        _ => new TransactionCommand(Stamp, default, Transaction.Of(Operation.Delete(Make.Key("a")))),
    };
}
