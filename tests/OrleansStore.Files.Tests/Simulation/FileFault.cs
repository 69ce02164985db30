namespace OrleansStore.Files.Tests.Simulation;

internal enum FileFault
{
    Kill,
    PowerLoss,
    PowerLossEverywhere,
    Pause,
    Isolation,
    OneWayCut,
    ClockSkew,
    FlippedBits,
    Wipe,
}
